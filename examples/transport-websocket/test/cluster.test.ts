// Virtual time.
import t from 'tap'
import { runSixNodes } from '../../../packages/server/test/transports/six-nodes.ts'
import { webSocketTransport } from '../src/web-socket-transport.ts'

t.test("the quickstart's cluster runs on it", async (t) => {
  const topics = await runSixNodes(t.testdir(), webSocketTransport)
  t.same(new Set(topics), new Set([76]))
})
