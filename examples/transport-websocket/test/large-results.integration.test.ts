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
