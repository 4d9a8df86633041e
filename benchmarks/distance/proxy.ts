/** A process that forwards TCP connections on this machine, and delays each direction by half a round trip. */
import { once } from 'node:events'
import { type AddressInfo, connect, createServer, type Socket } from 'node:net'
import { readTask, serve } from '@quorate/testkit'

const roundTripMs = readTask() as number

function carry(from: Socket, to: Socket): void {
  // Timers of one duration fire in order.
  from.on('data', (chunk) => setTimeout(() => to.write(chunk), roundTripMs / 2))
  from.on('close', () => setTimeout(() => to.destroy(), roundTripMs / 2))
  // The `close` that follows is passed on.
  from.on('error', () => undefined)
}

const operations = {
  /** @returns the distant address of the listener at `address` */
  async route(address: string): Promise<string> {
    const server = createServer({ noDelay: true }, (client) => {
      const target = connect({ host: '127.0.0.1', port: Number(address.split(':')[1]), noDelay: true })
      carry(client, target)
      carry(target, client)
    })
    await once(server.listen(0, '127.0.0.1'), 'listening')
    return `127.0.0.1:${(server.address() as AddressInfo).port}`
  },
}

export type ProxyOperations = typeof operations

serve(operations)
