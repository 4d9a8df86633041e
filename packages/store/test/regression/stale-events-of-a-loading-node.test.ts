import { setTimeout } from 'node:timers/promises'
import t from 'tap'
import { inspectEvents } from '../../src/api/inspect/inspect-events.ts'
import { clientSite } from '../support/client-site.ts'
import { idsOf, range } from '../support/notes.ts'

t.test('a tool that allows stale events gets none from a node that has yet to catch up', async (t) => {
  const { clock, network, nodes, open } = clientSite(t, { latencyMs: 50 }, { history: 'permanent' })
  // The index is on disk, which takes real time.
  const settle = async <Result>(work: Promise<Result>): Promise<Result> => {
    const done = work.then(() => true)
    while (!(await Promise.race([done, setTimeout(1, false)]))) await clock.advance(10)
    return work
  }
  await settle(open(1, { voters: [1] }))
  for (const from of range(8)) {
    await settle(nodes[1].execute.say({ from, bytes: 1 }))
    await settle(nodes[1].execute.generate({ bytes: 500_000 }))
  }
  network.partition(['n1'], ['n2'])
  await settle(open(2, { voters: [1] }))
  network.heal()
  while (nodes[2].offset === 0) await clock.advance(10)
  network.partition(['n1'], ['n2'])
  await clock.advance(1_000)
  t.ok(nodes[2].offset < nodes[1].offset, `it stays at ${nodes[2].offset}`)
  const source = { peers: ['n2', 'n1'], clock, transport: network.transport('tool') }
  t.same(await settle(idsOf(inspectEvents(source, { allowStale: true, onStart() {} }))), range(8))
  for (const id of [2, 1]) await settle(nodes[id].close())
})
