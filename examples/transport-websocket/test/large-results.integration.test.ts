import { startProxy } from '@quorate/testkit'
import t from 'tap'
import { burstsOfLargeResults } from '../../../packages/store/test/support/large-results.ts'
import { freeAddresses } from '../../../packages/server/test/transports/six-nodes.ts'
import { webSocketTransport } from '../src/web-socket-transport.ts'

t.test('large results wait for room', async (t) => {
  const transport = webSocketTransport()
  await burstsOfLargeResults(t, await freeAddresses(1), transport, transport, {
    calls: 1_000,
    bytes: 100_000,
  })
})

t.test('a client that reads slowly keeps its connection', async (t) => {
  const transport = webSocketTransport()
  const peers = await freeAddresses(1)
  await using proxy = await startProxy({ host: '127.0.0.1', port: Number(peers[1]!.split(':')[1]) })
  proxy.bytesPerSecond = 1_000_000
  // Longer than a link waits for a count that stands still.
  const timer = setTimeout(() => (proxy.bytesPerSecond = Infinity), 5_000)
  t.teardown(() => clearTimeout(timer))
  const slow = { ...transport, connect: () => transport.connect(`127.0.0.1:${proxy.port}`) }
  await burstsOfLargeResults(t, peers, transport, slow, { calls: 1_000, bytes: 100_000 })
})
