import { createMemorySnapshotDirectory, openMemorySnapshots } from '@quorate/log/memory'
import type { Test } from 'tap'
import { type Any, record } from '../../../base/test/support/recorder.ts'
import { openRaft } from '../../src/index.ts'
import { manualClock, memoryQuorum, seededRandom } from '../../src/testing/index.ts'

/** A quorum with one voter, on a manual clock. Each `open` of an id finds the same log and snapshots. */
export function oneVoter(t: Test) {
  const clock = manualClock()
  const quorum = memoryQuorum({ voters: [1], clock, random: seededRandom(1) })
  const directory = createMemorySnapshotDirectory()

  /** Opens a node, and lets a second pass. */
  async function open(methods: object = {}, options: Any = {}) {
    const { id = 1 } = options
    const snapshots = await openMemorySnapshots(id === 1 ? { directory } : {})
    const stateMachine = {
      apply: record(),
      leadership: record(),
      snapshot: () => [Buffer.from('state')],
      load: async (contents: AsyncIterable<Uint8Array>) => void (await Array.fromAsync(contents)),
      ...methods,
    }
    const raft = openRaft({ ...quorum.node(id), snapshots, stateMachine, ...options })
    const close = () => clock.settle(raft.close().then(() => snapshots.close()))
    t.teardown(close)
    await clock.advance(1_000)
    return {
      raft,
      stateMachine,
      close,
      write: async (text: string) => (await clock.settle(raft.submit(Buffer.from(text)))).status,
      snapshot: () => clock.settle(raft.snapshot()),
      failed: () => clock.settle(raft.failed),
    }
  }
  return { clock, quorum, open }
}

/** The texts of the proposals among `batches`. */
export function textsOf(batches: readonly Any[]): string[] {
  return batches
    .filter(({ attributes }) => attributes === 0)
    .map(({ payload }) => String(Buffer.from(payload)))
}
