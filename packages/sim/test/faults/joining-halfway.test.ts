import { seededRandom } from '@quorate/base/testing'
import t from 'tap'
import { Cluster } from '../../src/cluster/cluster.ts'
import type { FaultContext } from '../../src/faults/fault-context.ts'
import { beginWithoutSome, joinHalfway } from '../../src/faults/joining-halfway.ts'
import { logOf } from '../../src/faults/membership.ts'
import { noFaults } from '../no-faults.ts'

const electionTimeoutMs = 1_000

async function started(omitsDirectories = false): Promise<FaultContext> {
  const tuning = { ...noFaults.tuning, electionTimeoutMs, fetchMaxBytes: 1 }
  const cluster = new Cluster({ ...noFaults, namesDirectories: false, omitsDirectories, tuning })
  for (const node of cluster.nodes) await node.start()
  // With equal durations, `beginWithoutSome` returns before the partition that it has caused is healed.
  const random = Object.assign(seededRandom(1), { between: (_from: number, to: number): number => to })
  return { cluster, random, electionTimeoutMs }
}

t.test(
  'a disk that joins halfway knows only the directory that it replaces, and is left with a first voter that has no log',
  async (t) => {
    const context = await started()
    await beginWithoutSome(context)
    const { cluster } = context
    t.equal(cluster.reach.joinsCutOff, 1)
    const [joined, ...more] = cluster.nodes.filter((node) => node.hasNewDisk)
    if (joined === undefined || more.length > 0) return t.fail('one disk is replaced')
    const { voters } = logOf(joined)
    t.match(
      cluster.safety.committed.voters.find(({ id }) => id === joined.id),
      { directoryId: String },
    )
    t.strictSame(
      voters.find(({ id }) => id === joined.id),
      { id: joined.id, directoryId: `disk-${joined.id}-1` },
    )
    const away = cluster.nodes.find(
      (node) => voters.some(({ id }) => id === node.id) && logOf(node).endOffset === 0,
    )
    t.ok(away)
  },
)

t.test('no disk is lost that the committed voters do not name', async (t) => {
  const context = await started(true)
  const { cluster } = context
  t.ok(await cluster.run(10_000, () => cluster.leader !== undefined))
  joinHalfway(context)
  t.equal(cluster.reach.disksReplaced, 0)
})
