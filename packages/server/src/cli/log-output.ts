import { constants, fstatSync, openSync, writeSync } from 'node:fs'
import { Socket } from 'node:net'
import { isatty } from 'node:tty'

/** The destination of a node's log. A slow reader never blocks the node. */
export interface LogOutput {
  /** Writes `text`, or throws immediately if the disk is full or the reader is not reading. */
  write(text: string): void
  /** Gives the reader one second for what is queued. Idempotent. */
  close(): Promise<void>
}

/** Bytes that wait for a slow reader of a pipe; beyond them `write` throws. */
const MAX_QUEUED_BYTES = 1024 * 1024

/** Milliseconds that `close` waits for a slow reader. */
const CLOSE_TIMEOUT_MS = 1_000

/**
 * Writes to the open file `fd`, such as 1 for standard output. What a file, a terminal or a reader that keeps up takes is
 * written when `write` returns, so that the last line before a crash is there.
 *
 * Nothing else in this process may write to `fd`.
 */
export function openLogOutput(fd: number): LogOutput {
  const kind = fstatSync(fd)
  return kind.isFIFO() || kind.isSocket() ? pipeOutput(fd) : fileOutput(fd)
}

function pipeOutput(fd: number): LogOutput {
  const socket = new Socket({ fd, readable: false, writable: true })
  let failure: Error | undefined
  socket.on('error', (error) => (failure = error))
  const closed = new Promise<void>((resolve) => {
    socket.once('close', () => resolve())
  })
  return {
    write(text) {
      if (failure !== undefined) throw failure
      if (socket.writableLength > MAX_QUEUED_BYTES) throw tooSlow()
      socket.write(text)
    },
    async close() {
      const timer = setTimeout(() => socket.destroy(), CLOSE_TIMEOUT_MS)
      socket.end()
      await closed
      clearTimeout(timer)
    },
  }
}

function fileOutput(fd: number): LogOutput {
  const target = isatty(fd) ? openWithoutBlocking(fd) : fd
  let isLineOpen = false
  return {
    write(text) {
      // A disk that fills up may take half a line.
      let rest = Buffer.from(isLineOpen ? `\n${text}` : text)
      while (rest.byteLength > 0) {
        rest = rest.subarray(writeSync(target, rest))
        isLineOpen = rest.byteLength > 0
      }
    },
    close: () => Promise.resolve(),
  }
}

/** A terminal whose output is stopped with Ctrl-S would stop the whole process at its next line. */
function openWithoutBlocking(fd: number): number {
  try {
    return openSync(`/dev/fd/${fd}`, constants.O_WRONLY | constants.O_NONBLOCK)
  } catch {
    return fd
  }
}

function tooSlow(): Error {
  return Object.assign(new Error(`${MAX_QUEUED_BYTES} bytes of log output are already queued`), {
    code: 'EAGAIN',
  })
}
