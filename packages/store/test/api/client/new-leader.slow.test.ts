import t from 'tap'
import { threeVoters } from '../../support/client-site.ts'

for (const caller of ['client', 'follower'])
  t.test(`a new leader does not reorder the pipelined commands of a ${caller}`, async (t) => {
    const { clock, connect, nodes } = await threeVoters(t, { latencyMs: 15 })
    const { execute } = caller === 'client' ? connect(['n3', 'n2', 'n1']).client : nodes[3]
    await clock.settle(execute.count({}))
    const calls: Promise<unknown>[] = []
    let next = 10
    for (const leader of [2, 1, 2, 1]) {
      calls.push(nodes[3].members.transferLeadership(leader))
      for (const end = next + 60; next < end; await clock.advance(7))
        calls.push(execute.put({ id: next++, text: '' }))
      await clock.settle(Promise.all(calls))
    }
    const ids: number[] = []
    for await (const { record } of nodes[3].history()) ids.push(record.set.id)
    t.same(
      ids,
      ids.toSorted((a, b) => a - b),
    )
    t.ok(ids.length > 200)
  })
