import t from 'tap'
import { clusterProblems } from '../../../src/node/status/cluster-problems.ts'
import { withCauses } from '../../../src/problems/causes.ts'
import type { Any } from '../../../src/schema/definition/any.ts'
import { virtualQuorum } from '../../support/virtual-quorum.ts'

const listed = (code: string, details: object = {}): Any => ({ code, details, sinceMs: 0, message: '' })

t.test('every address leads with the disk that hangs, and the other problems name it', async (t) => {
  const { time, faults, status, write } = await virtualQuorum(t)
  const hung = Promise.withResolvers<void>()
  faults(3).sync = () => hung.promise
  await write(1)
  await time.advance(20_000)
  const cause = { code: 'STORE_DISK_STALLED', nodeId: 3 }
  t.match((await status(1)).problems, [{ code: 'STORE_VOTER_AWAY', cause }])
  for (const id of [1, 2, 3]) {
    const [first, ...others] = clusterProblems([await status(id)])
    t.match(first, { ...cause, cause: undefined })
    t.same(new Set(others.map((problem) => JSON.stringify(problem.cause))), new Set([JSON.stringify(cause)]))
  }
  hung.resolve()
})

t.test("a stalled consumer follows from the leader's full disk, and not from a follower's", async (t) => {
  const own = { nodeId: 1, problems: [listed('STORE_CONSUMER_STALLED')] }
  const causeBeside = (role: string) =>
    withCauses(own, [{ nodeId: 2, role, problems: [listed('STORE_DISK_FULL')] }])[0]!.cause
  t.same(['leader', 'follower'].map(causeBeside), [{ code: 'STORE_DISK_FULL', nodeId: 2 }, undefined])
})

t.test('without a leader, the voters that do not respond come first', async (t) => {
  const { time, network, status } = await virtualQuorum(t)
  network.kill('node-1')
  network.kill('node-3')
  await time.advance(15_000)
  t.match(clusterProblems([await status(2)]), [
    { code: 'STORE_VOTER_AWAY', message: /voter 1: .*node-1/, cause: undefined },
    { code: 'STORE_VOTER_AWAY', message: /voter 3: .*node-3/, cause: undefined },
    { code: 'STORE_NO_LEADER', cause: { code: 'STORE_VOTER_AWAY', nodeId: 2 } },
  ])
})

t.test('a node that is cut off does not lead the list with its view of the others', async (t) => {
  const { time, network, status } = await virtualQuorum(t)
  network.partition(['node-1'], ['node-2', 'node-3'])
  await time.advance(20_000)
  t.match(clusterProblems([await status(1), await status(2)])[0], {
    code: 'STORE_VOTER_AWAY',
    details: { nodeId: 1 },
  })
})

t.test('the lack of a leader explains stalled work, but not a handler that fails', async (t) => {
  const problems = [
    listed('STORE_NO_LEADER'),
    listed('STORE_ARCHIVE_STALLED', { task: 'chunk' }),
    listed('STORE_CONSUMER_STALLED', { consumer: 'mail' }),
    listed('STORE_CONSUMER_STALLED', { consumer: 'mail', offset: 7 }),
    listed('STORE_PROJECTION_FAILED'),
  ]
  t.same(
    withCauses({ nodeId: 1, problems }, []).map(({ cause }) => cause?.code),
    [undefined, 'STORE_NO_LEADER', 'STORE_NO_LEADER', undefined, undefined],
  )
})
