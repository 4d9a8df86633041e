import { json } from 'node:stream/consumers'
import { openMemoryLog, openMemorySnapshots } from '@quorate/log/memory'
import t from 'tap'
import { isControlBatch, openRaft, type RaftNode, type StateMachine } from '../../src/index.ts'
import { manualClock, memoryQuorum, seededRandom } from '../../src/testing/index.ts'

/** A state machine that keeps the text of every proposal in `applied`. */
function textsIn(applied: string[]): StateMachine {
  return {
    apply(batches) {
      for (const batch of batches)
        if (!isControlBatch(batch)) applied.push(String(Buffer.from(batch.payload)))
    },
    leadership() {},
    snapshot: () => [Buffer.from(JSON.stringify(applied))],
    load: async (contents) => void applied.splice(0, Infinity, ...((await json(contents)) as string[])),
  }
}

t.test('a deposed leader that gets its committed proposal in a snapshot does not reject it', async (t) => {
  const clock = manualClock()
  const { node, network } = memoryQuorum({ clock, random: seededRandom(1) })
  let synced = Promise.resolve()
  const open = async (id: number): Promise<{ raft: RaftNode; applied: string[] }> => {
    const applied: string[] = []
    const log = await openMemoryLog()
    const write = log.write.bind(log)
    log.write = (change) => write(change).then(() => synced)
    const raft = openRaft({
      ...node(id),
      log,
      snapshots: await openMemorySnapshots(),
      stateMachine: textsIn(applied),
      snapshotRetainCount: 1,
      // The snapshot must settle the proposal, and not this timeout.
      outcomeTimeoutMs: 600_000,
    })
    t.teardown(() => clock.settle(raft.close()))
    return { raft, applied }
  }
  const nodes = await Promise.all([1, 2, 3].map(open))
  const leader = (): (typeof nodes)[number] => nodes.find(({ raft }) => raft.status().role === 'leader')!
  await clock.advance(1_000)

  // The followers get the proposal, and the leader is cut off before they can acknowledge it.
  const deposed = leader()
  const disks = Promise.withResolvers<void>()
  synced = disks.promise
  const outcome = deposed.raft.submit(Buffer.from('proposed'))
  await clock.advance(10)
  network.isolate(deposed.raft.id)
  disks.resolve()
  await clock.advance(2_000)
  await clock.settle(leader().raft.submit(Buffer.from('later')))
  await clock.settle(leader().raft.snapshot())
  await clock.advance(1_000)
  t.same(deposed.applied, [])
  network.reconnect(deposed.raft.id)

  t.match(await clock.settle(outcome), { status: 'unknown', error: { code: 'RAFT_OUTCOME_UNKNOWN' } })
  t.same(deposed.applied, ['proposed', 'later'])
})
