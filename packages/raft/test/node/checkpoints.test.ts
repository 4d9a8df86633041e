// Virtual time.
import { setTimeout } from 'node:timers/promises'
import {
  createMemorySnapshotDirectory,
  createMemoryStorage,
  openMemoryLog,
  openMemorySnapshots,
} from '@quorate/log/memory'
import t from 'tap'
import { openRaft, type RaftNode, type RaftOptions, type StateMachine } from '../../src/index.ts'
import { memoryQuorum } from '../../src/testing/index.ts'

interface Checkpoint {
  readonly point: string
  readonly state: readonly string[]
}

/** Starts the only voter on one disk. Its state is the text of every proposal. */
function disk() {
  const [storage, directory] = [createMemoryStorage(), createMemorySnapshotDirectory()]
  return async (
    checkpoint?: Checkpoint,
    more: Partial<StateMachine> = {},
    tuning: Partial<RaftOptions> = {},
    onOpen?: (raft: RaftNode) => void,
  ) => {
    const [log, snapshots] = [await openMemoryLog({ storage }), await openMemorySnapshots({ directory })]
    const leads = Promise.withResolvers<void>()
    const seen = { state: [] as string[], calls: [] as string[] }
    const stateMachine: StateMachine = {
      apply(batches) {
        const texts = batches
          .filter(({ attributes }) => attributes === 0)
          .map(({ payload }) => String(Buffer.from(payload)))
        seen.state.push(...texts)
        seen.calls.push(...texts)
      },
      leadership: ({ leaderId }) => leaderId === 1 && leads.resolve(),
      snapshot: () => [Buffer.from(JSON.stringify(seen.state))],
      async load(contents) {
        seen.state = JSON.parse(String(Buffer.concat(await Array.fromAsync(contents))))
        seen.calls.push('load')
      },
      async resume(isUsable) {
        if (checkpoint === undefined || !(await isUsable(checkpoint.point))) return undefined
        seen.state = [...checkpoint.state]
        return checkpoint.point
      },
      ...more,
    }
    const raft: RaftNode = openRaft({
      ...memoryQuorum({ voters: [1] }).node(1),
      log,
      snapshots,
      stateMachine,
      ...tuning,
    })
    onOpen?.(raft)
    await Promise.race([leads.promise, raft.failed])
    return {
      raft,
      seen,
      snapshots,
      write: (text: string) => raft.applied(raft.propose(Buffer.from(text)).lastOffset + 1),
      checkpoint: (): Checkpoint => ({ point: raft.resumePoint()!, state: [...seen.state] }),
      close: () => raft.close().then(() => Promise.all([log.close(), snapshots.close()])),
    }
  }
}

t.test('a start resumes a checkpoint, unless a snapshot is newer or it belongs to another log', async (t) => {
  const [start, startOther] = [disk(), disk()]
  const [first, other] = [await start(), await startOther()]
  await first.write('a')
  const early = first.checkpoint()
  await first.write('b')
  await first.raft.snapshot()
  await first.write('c')
  const late = first.checkpoint()
  await setTimeout(5)
  for (const text of 'xyz') await other.write(text)
  const foreign = other.checkpoint()
  await first.write('d')
  await Promise.all([first.close(), other.close()])
  const cases = [
    [late, ['d']],
    [early, ['load', 'c', 'd']],
    [foreign, ['load', 'c', 'd']],
    [{ ...late, point: 'of another release' }, ['load', 'c', 'd']],
  ] as const
  for (const [checkpoint, calls] of cases) {
    const node = await start(checkpoint)
    t.same(node.seen, { state: ['a', 'b', 'c', 'd'], calls })
    t.same(
      node.raft.status().voters.map(({ id }) => id),
      [1],
    )
    await node.close()
  }
})

t.test('a point that was not accepted stops the node', async (t) => {
  const node = await disk()(undefined, { resume: async () => 'unchecked' })
  t.match(await node.raft.failed, { code: 'RAFT_STATE_MACHINE_INVALID' })
  await node.close()
})

t.test('a state machine that is not ready gets nothing, while the node keeps committing', async (t) => {
  let pause: Promise<void> | undefined
  const node = await disk()(undefined, { ready: () => pause })
  const { promise, resolve } = Promise.withResolvers<void>()
  pause = promise
  const { lastOffset } = node.raft.propose(Buffer.from('a'))
  while (node.raft.status().highWatermark <= lastOffset) await setTimeout(1)
  await setTimeout(10)
  t.same(node.seen.state, [])
  pause = undefined
  resolve()
  await node.raft.applied(lastOffset + 1)
  t.same(node.seen.state, ['a'])
  await node.close()
})

t.test('a snapshot that is due waits until the state machine can take it', async (t) => {
  let isAllowed = false
  const node = await disk()(undefined, { canSnapshot: () => isAllowed }, { snapshotIntervalBytes: 1 })
  await node.write('a')
  await setTimeout(20)
  t.same(node.snapshots.all, [])
  isAllowed = true
  await node.write('b')
  while (node.snapshots.all.length === 0) await setTimeout(1)
  await node.close()
})

t.test('a snapshot that is requested while a checkpoint is resumed names the voters', async (t) => {
  const start = disk()
  const first = await start()
  await first.write('a')
  const checkpoint = first.checkpoint()
  await first.write('b')
  const { voters } = first.raft.status()
  await first.close()
  let making: Promise<unknown> | undefined
  const second = await start(checkpoint, {}, {}, (raft) => void (making = raft.snapshot()))
  await making
  await second.close()
  const third = await start()
  t.same([third.seen.calls[0], third.raft.status().voters], ['load', voters])
  t.ok(voters[0]?.directoryId)
  await third.close()
})
