import type { Socket } from 'node:net'
import { systemClock } from '@quorate/base'

/**
 * Passes the first byte that a client sends to `onByte`, and leaves it unread. It is undefined if the client has ended or has been silent
 * for `timeoutMs`, which is real time, like that of a TLS handshake.
 */
export function peekFirstByte(
  socket: Socket,
  timeoutMs: number,
  onByte: (byte: number | undefined) => void,
): void {
  const finish = (): void => {
    cancel()
    socket.off('readable', finish).off('close', finish)
    const first = socket.destroyed ? null : (socket.read() as Buffer | null)
    if (first !== null) socket.unshift(first)
    onByte(first?.[0])
  }
  const cancel = systemClock.setTimer(timeoutMs, finish)
  // A reset is followed by 'close'.
  socket
    .on('error', () => undefined)
    .on('readable', finish)
    .on('close', finish)
}
