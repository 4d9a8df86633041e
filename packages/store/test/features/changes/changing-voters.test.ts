import t from 'tap'
import { threeVoters } from '../../support/client-site.ts'

t.test('a client that only follows changes outlasts the replacement of all voters', async (t) => {
  const { clock, connect, nodes, open, stop, write } = await threeVoters(t)
  const { client } = connect(['n1'])
  const changes = client.changes({ tables: ['notes'] })[Symbol.asyncIterator]()
  await clock.settle(changes.next())
  for (const [old, id] of [
    [3, 4],
    [2, 5],
    [1, 6],
  ] as const) {
    await clock.settle(open(id, { voters: [1] }))
    await clock.settle(nodes[id].members.join())
    await clock.settle(nodes[id].members.remove(old))
    await stop(old)
    await write(id, 10 + id)
    t.match(await clock.settle(changes.next()), { value: { rows: { notes: [{ key: 10 + id }] } } })
  }
})
