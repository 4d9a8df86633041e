import t, { type Test } from 'tap'
import { fail, failure, hang, record, reject } from '../../../base/test/support/recorder.ts'
import type { StateMachine } from '../../src/index.ts'
import { oneVoter, textsOf } from './voter.ts'

const invalid = { code: 'RAFT_STATE_MACHINE_INVALID' }

/** A stopped voter with a snapshot after `a`, and `b` in its log. */
async function withSnapshot(t: Test) {
  const voter = oneVoter(t)
  const node = await voter.open()
  await node.write('a')
  const { endOffset, epoch } = (await node.snapshot())!
  await node.write('b')
  await node.close()
  return { ...voter, id: { endOffset, epoch } }
}

t.test('apply gets one list of batches, and each committed batch once, in order', async (t) => {
  const { raft, stateMachine, write } = await oneVoter(t).open()
  await Promise.all([raft.submit(Buffer.from('a')), write('b')])
  await write('c')
  const { calls, arities, mostAtOnce } = stateMachine.apply
  t.strictSame(arities, [1])
  t.strictSame(textsOf(calls.flat(2)), ['a', 'b', 'c'])
  t.equal(mostAtOnce, 1)
})

t.test('leadership is called once for a new leader, after apply has had the earlier log', async (t) => {
  const { open } = await withSnapshot(t)
  const apply = record()
  const applied: string[][] = []
  const leadership = record(({ leaderId }) => leaderId === 1 && applied.push(textsOf(apply.calls.flat(2))))
  const { raft } = await open({ apply, leadership })
  t.strictSame(leadership.arities, [1])
  t.strictSame(leadership.calls.at(-1), [{ epoch: raft.leadership.epoch, leaderId: 1 }])
  t.strictSame(applied, [['b']])
})

for (const method of ['apply', 'leadership']) {
  t.test(`an exception or a promise from ${method} stops the node`, async (t) => {
    const throwing = await oneVoter(t).open({ [method]: fail })
    t.equal(await throwing.failed(), failure)
    const waiting = await oneVoter(t).open({ [method]: hang })
    t.match(await waiting.failed(), invalid)
  })
}

t.test('snapshot and snapshotMade are called once for each snapshot', async (t) => {
  const snapshot = record(() => [Buffer.from('state')])
  const snapshotMade = record(hang)
  const node = await oneVoter(t).open({ snapshot, snapshotMade })
  await node.write('a')
  const { endOffset, epoch } = (await node.snapshot())!
  await node.snapshot()
  t.strictSame(snapshot.calls, [[]], 'and not again while nothing has been applied')
  t.strictSame(snapshotMade.calls, [[{ endOffset, epoch }]])
})

t.test('apply continues while the chunks of a snapshot are read', async (t) => {
  const released = Promise.withResolvers<void>()
  async function* snapshot() {
    await released.promise
    yield Buffer.from('state')
  }
  const snapshotMade = record()
  const { clock, open } = oneVoter(t)
  const { raft, write } = await open({ snapshot, snapshotMade })
  const taken = raft.snapshot()
  t.equal(await write('a'), 'committed')
  t.strictSame(snapshotMade.calls, [])
  released.resolve()
  await clock.settle(taken)
  t.equal(snapshotMade.calls.length, 1)
})

t.test('an exception or a promise from snapshot fails only that snapshot', async (t) => {
  for (const [snapshot, error] of [
    [fail, failure],
    [hang, invalid],
  ] as const) {
    const node = await oneVoter(t).open({ snapshot })
    await t.rejects(node.snapshot(), error)
    t.equal(await node.write('a'), 'committed')
  }
})

t.test('a start calls load once, and no other method until it has resolved', async (t) => {
  const { clock, open, id } = await withSnapshot(t)
  const released = Promise.withResolvers<void>()
  const chunks: Uint8Array[] = []
  const load = record(async (contents) => {
    for await (const chunk of contents) chunks.push(chunk)
    await released.promise
  })
  const { apply, leadership } = (await open({ load })).stateMachine
  t.strictSame([apply.calls, leadership.calls], [[], []])
  released.resolve()
  await clock.settle(apply.called())
  t.strictSame(load.arities, [2])
  t.equal(load.calls.length, 1)
  t.has(load.calls[0]![1], id)
  t.equal(String(Buffer.concat(chunks)), 'state')
})

t.test('a node that is behind the log calls load once for the snapshot of the leader', async (t) => {
  const { open } = oneVoter(t)
  const leader = await open({}, { snapshotRetainCount: 1 })
  const { endOffset, epoch } = (await leader.snapshot())!
  const load = record((contents) => Array.fromAsync(contents))
  await open({ load }, { id: 2 })
  t.strictSame([load.calls.length, load.arities], [1, [2]])
  t.has(load.calls[0]![1], { endOffset, epoch })
})

t.test('resume is called once with isUsable, and no other method until it has resolved', async (t) => {
  const { clock, open } = await withSnapshot(t)
  const released = Promise.withResolvers<undefined>()
  const resume = record(() => released.promise)
  const load = record((contents) => Array.fromAsync(contents))
  const { apply, leadership } = (await open({ resume, load })).stateMachine
  t.strictSame([load.calls, apply.calls, leadership.calls], [[], [], []])
  t.equal(await resume.calls[0]![0]('not a point'), false)
  released.resolve(undefined)
  await clock.settle(apply.called())
  t.strictSame([resume.calls.length, resume.arities], [1, [1]])
})

for (const method of ['load', 'resume', 'ready']) {
  t.test(`an exception or a rejection from ${method} stops the node`, async (t) => {
    for (const broken of [fail, reject]) {
      const node = await (await withSnapshot(t)).open({ [method]: broken })
      t.equal(await node.failed(), failure)
    }
  })
}

t.test(
  'ready gets no arguments, and neither it nor apply is called while its promise is pending',
  async (t) => {
    let pause: Promise<void> | undefined
    const ready = record(() => pause)
    const { clock, open } = oneVoter(t)
    const { raft, stateMachine } = await open({ ready })
    const released = Promise.withResolvers<void>()
    pause = released.promise
    for (const text of ['a', 'b']) {
      raft.propose(Buffer.from(text))
      await clock.advance(100)
    }
    t.strictSame(textsOf(stateMachine.apply.calls.flat(2)), [])
    pause = undefined
    released.resolve()
    await clock.advance(100)
    t.strictSame(textsOf(stateMachine.apply.calls.flat(2)), ['a', 'b'])
    t.strictSame([ready.arities, ready.mostAtOnce], [[0], 1])
  },
)

t.test('canSnapshot is asked when a snapshot is due, and not for one that was requested', async (t) => {
  const canSnapshot = record(() => false)
  const snapshotMade = record()
  const node = await oneVoter(t).open({ canSnapshot, snapshotMade }, { snapshotIntervalBytes: 10_000 })
  await node.snapshot()
  t.strictSame(canSnapshot.calls, [])
  await node.write('a'.repeat(10_000))
  t.strictSame(canSnapshot.calls, [[]])
  t.equal(snapshotMade.calls.length, 1)
})

t.test('every method is called with the state machine as `this`', async (t) => {
  const receivers = new Map<string, unknown>()
  const results: Record<Exclude<keyof StateMachine, 'awaitsApply'>, unknown> = {
    apply: undefined,
    leadership: undefined,
    snapshot: [],
    snapshotMade: undefined,
    load: undefined,
    resume: undefined,
    ready: undefined,
    canSnapshot: true,
  }
  const methods = Object.entries(results).map(([name, result]) => [
    name,
    function (this: unknown, contents: AsyncIterable<Uint8Array>) {
      receivers.set(name, this)
      return name === 'load' ? Array.fromAsync(contents) : result
    },
  ])
  const { open } = await withSnapshot(t)
  const { stateMachine } = await open(Object.fromEntries(methods), { snapshotIntervalBytes: 1 })
  for (const name of Object.keys(results)) t.equal(receivers.get(name), stateMachine, name)
})
