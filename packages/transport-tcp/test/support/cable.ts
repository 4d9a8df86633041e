import { once } from 'node:events'
import { connect } from 'node:net'
import { type FaultProxy, startProxy } from '@quorate/testkit'
import type { Transport } from '@quorate/transport'
import type { Faults } from '@quorate/transport/conformance'

/** A transport whose connections go through fault proxies. */
export interface Cabled {
  readonly transport: Transport
  readonly faults: Faults
  readonly unplug: () => void
}

/** Puts a proxy into each connection that `transport` makes. */
export function cabled(transport: Transport): Cabled {
  const proxies: FaultProxy[] = []
  const unplug = (): void => proxies.forEach((proxy) => proxy.close())
  return {
    transport: {
      maxFrameBytes: transport.maxFrameBytes,
      listen: (...given) => transport.listen(...given),
      async connect(address, options) {
        const port = Number(address.split(':').at(-1))
        // The transport itself must report a bad address or a refusal.
        if (!(await isListening(port))) return transport.connect(address, options)
        const proxy = await startProxy({ host: '127.0.0.1', port })
        proxies.push(proxy)
        return transport.connect(`127.0.0.1:${proxy.port}`, options).finally(() => proxy.refuse())
      },
    },
    faults: { reset: unplug, silence: () => proxies.forEach((proxy) => proxy.silence()) },
    unplug,
  }
}

async function isListening(port: number): Promise<boolean> {
  if (!(port > 0)) return false
  const socket = connect(port, '127.0.0.1')
  return once(socket, 'connect')
    .then(
      () => true,
      () => false,
    )
    .finally(() => socket.destroy())
}
