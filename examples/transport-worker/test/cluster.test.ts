import t from 'tap'
import { runSixNodes } from '../../../packages/server/test/transports/six-nodes.ts'
import { Switchboard } from '../src/switchboard.ts'
import { workerTransport } from '../src/worker-transport.ts'

t.test("the quickstart's cluster runs on it", async (t) => {
  const switchboard = new Switchboard()
  const topics = await runSixNodes(t.testdir(), () => workerTransport(switchboard.plug()))
  t.same(new Set(topics), new Set([76]))
})
