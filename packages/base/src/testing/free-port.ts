import { randomInt } from 'node:crypto'
import { createSocket } from 'node:dgram'
import { once } from 'node:events'
import { createServer } from 'node:net'
import { errorCode } from '../coded-error.ts'

const host = '127.0.0.1'
/** Below the system's range of ephemeral ports. */
const ports = { from: 12_000, below: 20_000 }

/**
 * Reserves a free TCP port on 127.0.0.1, for nodes that must know their addresses before they start. No other call in
 * any process gets it while this process lives. It uses one file descriptor.
 */
export async function freePort(): Promise<number> {
  for (;;) {
    const port = randomInt(ports.from, ports.below)
    // The UDP port of the same number is the lock, which the system releases however the process ends.
    const lock = createSocket('udp4')
    try {
      await once(lock.bind(port, host), 'listening')
      const server = createServer().listen(port, host)
      await once(server, 'listening')
      await once(server.close(), 'close')
      lock.unref()
      return port
    } catch (error) {
      lock.close()
      if (errorCode(error) !== 'EADDRINUSE') throw error
    }
  }
}

/** `127.0.0.1:<port>`, with a {@link freePort}. */
export async function freeAddress(): Promise<string> {
  return `${host}:${await freePort()}`
}
