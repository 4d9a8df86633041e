import type { Batch } from '@quorate/base'
import t, { type Test } from 'tap'
import { raftTransportConformance } from '../../src/conformance/index.ts'
import { isControlBatch, openRaft, type RaftNode } from '../../src/index.ts'
import { manualClock, memoryQuorum, seededRandom } from '../../src/testing/index.ts'

t.test('the network of a test is a transport', async (t) => {
  const leftOut = raftTransportConformance({
    test: (name, run) => t.test(name, run),
    create: () => {
      const { node } = memoryQuorum()
      const [first, second] = [node(1).transport, node(2).transport]
      return { first, second, stranger: 3, teardown: () => undefined }
    },
  })
  t.ok(leftOut.length > 0, 'processes that die are not part of it')
})

/** Three voters and an observer, and what each has applied. */
function openQuorum(t: Test) {
  const clock = manualClock()
  const { node, network } = memoryQuorum({ clock, random: seededRandom(1) })
  const open = (id: number) => {
    const applied: string[] = []
    const apply = (batches: readonly Batch[]): void => {
      for (const batch of batches)
        if (!isControlBatch(batch)) applied.push(String(Buffer.from(batch.payload)))
    }
    const raft = openRaft({ ...node(id), stateMachine: { apply, leadership: () => undefined } })
    t.teardown(() => clock.settle(raft.close()))
    return { raft, applied }
  }
  const nodes = [1, 2, 3, 4].map(open)
  const leader = (): RaftNode => nodes.find(({ raft }) => raft.status().role === 'leader')!.raft
  return { clock, network, nodes, open, leader }
}

t.test('records committed while a node is isolated reach it when it returns', async (t) => {
  const { clock, network, nodes, leader } = openQuorum(t)
  await clock.advance(1_000)
  const lost = leader()
  network.isolate(lost.id)
  const open = lost.submit(Buffer.from('lost'))
  await clock.advance(1_000)
  t.not(leader(), lost)
  t.match(await clock.settle(leader().submit(Buffer.from('kept'))), { status: 'committed' })
  t.match(await clock.settle(open), { status: 'unknown' })
  network.reconnect(lost.id)
  await clock.advance(1_000)
  for (const { applied } of nodes) t.same(applied, ['kept'])
})

t.test('a reopened node continues with its log', async (t) => {
  const { clock, nodes, open, leader } = openQuorum(t)
  await clock.advance(1_000)
  await clock.settle(leader().submit(Buffer.from('kept')))
  await clock.settle(nodes[0]!.raft.close())
  const { raft, applied } = open(1)
  t.ok(raft.status().endOffset > 0)
  await clock.advance(1_000)
  t.same(applied, ['kept'])
})
