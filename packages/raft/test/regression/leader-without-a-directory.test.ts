import t from 'tap'
import { openRaft } from '../../src/index.ts'
import { manualClock, memoryQuorum, seededRandom } from '../../src/testing/index.ts'
import { voteWithoutDirectory } from '../node/without-directories.ts'

t.test('a leader records its own directory if the leader before it had not', async (t) => {
  const clock = manualClock()
  const quorum = memoryQuorum({ clock, random: seededRandom(1) })
  const stateMachine = { apply() {}, leadership() {} }
  const open = (id: number) => openRaft({ ...quorum.node(id), stateMachine })
  const nodes = [open(1), open(2)]
  t.teardown(() => clock.settle(Promise.all(nodes.map((node) => node.close()))))
  const leave = voteWithoutDirectory(quorum.network.transport(3))
  await clock.advance(1_000)
  leave()
  const first = nodes.find((node) => node.status().role === 'leader')!
  // A leader appends nothing during a transfer, so it does not record the voter that fetches for the first time.
  const transfer = first.transferLeadership(3)
  nodes.push(open(3))
  t.equal(await clock.settle(transfer), 3)
  await clock.advance(1_000)
  t.same(
    nodes[2]!.status().voters.filter(({ directoryId }) => directoryId === undefined),
    [],
  )
})
