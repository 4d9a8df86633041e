import { type Clock, sleep } from '@quorate/base'
import {
  ChannelGate,
  type ConnectionGate,
  type GateLimits,
  gateLimits,
  ResponseTurns,
} from '@quorate/transport/internal'
import { BufferedBytes, SocketGate } from '@quorate/transport-tcp/internal'

/** How a listener's connections tell that they have room. */
export interface QueueOptions {
  /** A `stale` channel counts its queue only when it sends. */
  readonly kind: 'socket' | 'channel' | 'stale'
  readonly limits: GateLimits
  readonly maxWriteQueueBytes: number
  /** For all sockets of the listener. */
  readonly maxBufferedBytes: number
}

/** The unsent responses of one connection. */
export interface ResponseQueue {
  readonly gate: ConnectionGate
  readonly queuedBytes: number
  /** Responses have entered the queue, or have left it if `bytes` is negative. */
  change(bytes: number): void
}

const ofTcp: QueueOptions = {
  kind: 'socket',
  limits: gateLimits,
  maxWriteQueueBytes: 2 ** 26,
  maxBufferedBytes: 2 ** 29,
}

/** The queues of one listener, each with a real gate. @returns a function that opens the queue of a connection */
export function responseQueues(
  clock: Clock,
  { kind, limits, maxWriteQueueBytes, maxBufferedBytes }: QueueOptions = ofTcp,
): (link: { readonly ended: boolean; fail(reason: Error): void }) => ResponseQueue {
  const turns = new ResponseTurns(limits, () => sleep(clock, 0))
  const buffered = new BufferedBytes(maxBufferedBytes)
  return (link) => {
    const channel = { queuedBytes: 0, allowsBacklog: false }
    let countedBytes = 0
    let sentBytes = 0
    const gate =
      kind === 'socket'
        ? new SocketGate({ channel, turns, buffered, maxWriteQueueBytes })
        : new ChannelGate(
            { queuedBytes: () => countedBytes, sentBytes: () => sentBytes, maxWriteQueueBytes, link, clock },
            turns,
          )
    return {
      gate,
      get queuedBytes() {
        return channel.queuedBytes
      },
      change(bytes) {
        channel.queuedBytes += bytes
        sentBytes += Math.max(0, bytes)
        buffered.change(bytes)
        if (kind !== 'stale' || bytes > 0) countedBytes = channel.queuedBytes
        if (kind === 'socket' && bytes < 0) gate.sent()
      },
    }
  }
}
