import { type RaftLog, silentLogger, type Snapshots } from '@quorate/base'
import { openMemoryLog, openMemorySnapshots } from '@quorate/log/memory'
import t, { type Test } from 'tap'
import { isControlBatch, openRaft, recoverAsSingleVoter, type StateMachine } from '../../src/index.ts'
import { manualClock, memoryQuorum, seededRandom } from '../../src/testing/index.ts'

const clock = manualClock()
const foreign = { code: 'RAFT_SNAPSHOT_FOREIGN', message: /Open the log with its own snapshots/ }

interface Disk {
  readonly log: RaftLog
  readonly snapshots: Snapshots
}

function open(t: Test, disk: Disk, seed = 0, more: Partial<StateMachine> = {}) {
  const state = { words: [] as string[] }
  const raft = openRaft({
    ...memoryQuorum({ clock, random: seededRandom(seed) }).node(1),
    ...disk,
    voters: [1],
    logger: silentLogger,
    retainFrom: () => 0,
    stateMachine: {
      apply: (batches) => {
        for (const batch of batches)
          if (!isControlBatch(batch)) state.words.push(Buffer.from(batch.payload).toString())
      },
      leadership: () => undefined,
      snapshot: () => [Buffer.from(JSON.stringify(state.words))],
      load: async (contents) => {
        state.words = JSON.parse(Buffer.concat(await Array.fromAsync(contents)).toString())
      },
      ...more,
    },
  })
  t.teardown(() => clock.settle(raft.close()))
  return { raft, state }
}

/** A run with a snapshot after `before`, and a last word. Two runs have equal epochs. */
async function run(t: Test, seed: number, before: readonly string[]): Promise<Disk> {
  const disk = { log: await openMemoryLog(), snapshots: await openMemorySnapshots() }
  const { raft } = open(t, disk, seed)
  await clock.advance(100)
  for (const word of before) await clock.settle(raft.submit(Buffer.from(word)))
  await clock.settle(raft.snapshot())
  await clock.settle(raft.submit(Buffer.from('last')))
  await clock.settle(raft.close())
  return disk
}

for (const [where, words, more] of [
  ['within the log', ['x'], {}],
  ['beyond the log', ['x', 'y', 'z', 'w'], {}],
  ['beside a checkpoint', ['x'], { resume: async () => undefined }],
] as const)
  t.test(`a snapshot of another quorum that ends ${where} is refused, and nothing changes`, async (t) => {
    const own = await run(t, 1, ['a'])
    const { snapshots } = await run(t, 2, words)
    const { endOffset } = own.log

    const mixed = open(t, { log: own.log, snapshots }, 0, more)

    t.match(await clock.settle(mixed.raft.failed), foreign)
    t.same([mixed.state.words, own.log.endOffset, snapshots.all.length], [[], endOffset, 1])
    for (const right of [own.snapshots, await openMemorySnapshots()]) {
      const { raft, state } = open(t, { log: own.log, snapshots: right })
      await clock.advance(100)
      t.same(state.words, ['a', 'last'])
      await clock.settle(raft.close())
    }
  })

t.test('an older snapshot that cannot be read does not stop a start', async (t) => {
  const disk = await run(t, 1, ['a'])
  const before = open(t, disk)
  await clock.advance(100)
  await clock.settle(before.raft.snapshot())
  await clock.settle(before.raft.close())
  const [older, newer] = disk.snapshots.all
  const contents = disk.snapshots.contents.bind(disk.snapshots)
  disk.snapshots.contents = async function* (id, options) {
    if (id.endOffset === older!.endOffset) throw Object.assign(new Error('EIO'), { code: 'LOG_IO' })
    yield* contents(id, options)
  }

  const { state } = open(t, disk)
  await clock.advance(100)

  t.ok(newer)
  t.same(state.words, ['a', 'last'])
})

t.test('a recovery refuses them too', async (t) => {
  const { log } = await run(t, 1, ['a'])
  const { snapshots } = await run(t, 2, ['x'])
  const voter = { id: 1, directoryId: 'other' }
  await t.rejects(
    recoverAsSingleVoter({ log, snapshots, voter, reason: 'a test', acceptDataLoss: true }),
    foreign,
  )
})
