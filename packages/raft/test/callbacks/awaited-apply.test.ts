import type { Batch } from '@quorate/base'
import t, { type Test } from 'tap'
import { type Any, fail, failure, hang, record, reject } from '../../../base/test/support/recorder.ts'
import { oneVoter, textsOf } from './voter.ts'

/** A state machine whose `apply` can be held. `texts` is its state. */
function database() {
  const texts: string[] = []
  let held: PromiseWithResolvers<void> | undefined
  const methods = {
    awaitsApply: true,
    apply: record(async (batches: Batch[]) => {
      await held?.promise
      texts.push(...textsOf(batches))
    }),
    snapshot: record(() => [Buffer.from(texts.join(''))]),
    load: record(async (contents) => {
      const text = Buffer.concat(await Array.fromAsync<Uint8Array>(contents)).toString()
      texts.splice(0, Infinity, ...text.split(''))
    }),
  }
  const hold = () => void (held = Promise.withResolvers())
  /** Lets the pending call finish, and holds the next. */
  const step = () => {
    held!.resolve()
    hold()
  }
  const release = () => {
    held!.resolve()
    held = undefined
  }
  return { texts, methods, hold, step, release }
}

/** A voter whose `apply` of the proposal `a` is pending. */
async function applying(t: Test, options: object = {}) {
  const voter = oneVoter(t)
  const db = database()
  const node = await voter.open(db.methods, options)
  const id = await voter.clock.settle(node.raft.openSession())
  const propose = () => node.raft.propose(Buffer.from('a'), { session: { id, sequence: 1 } })
  db.hold()
  const proposal = propose()
  await voter.clock.advance(100)
  return { ...voter, ...node, db, proposal, propose }
}

const offsetOf = (point: string | undefined): number => JSON.parse(point!).position.offset

t.test('outcomes, repeated proposals, reads and applied wait for the promise', async (t) => {
  const { clock, raft, db, proposal, propose } = await applying(t)
  const seen: string[] = []
  const waits = [proposal.outcome, propose().outcome, raft.read(), raft.applied(proposal.lastOffset + 1)]
  for (const wait of waits) void wait.then(() => seen.push(db.texts.join('')))
  await clock.advance(1_000)
  t.strictSame(seen, [])
  t.has(raft.status(), { appliedOffset: proposal.baseOffset, highWatermark: proposal.lastOffset + 1 })
  db.release()
  await clock.advance(100)
  t.strictSame(seen, ['a', 'a', 'a', 'a'])
  t.has(await waits[1], { status: 'committed', baseOffset: proposal.baseOffset })
})

t.test('commits and elections continue, and the next apply and leadership wait', async (t) => {
  const { clock, raft, db, stateMachine } = await applying(t)
  const { calls } = stateMachine.leadership
  const [told, { epoch }] = [calls.length, raft.leadership]
  const { lastOffset } = raft.propose(Buffer.from('b'))
  await clock.advance(100)
  raft.resign()
  await clock.advance(2_000)
  t.ok(raft.leadership.epoch > epoch && raft.status().highWatermark > lastOffset)
  t.equal(calls.length, told)
  db.release()
  await clock.advance(100)
  t.strictSame([db.texts, db.methods.apply.mostAtOnce], [['a', 'b'], 1])
  t.strictSame(calls.at(-1), [raft.leadership])
})

t.test('batches that wait for it leave the cache, and are read from the log', async (t) => {
  const { clock, quorum, raft, db } = await applying(t, { tailCacheBytes: 1 })
  const { baseOffset } = raft.propose(Buffer.from('b'))
  await clock.advance(100)
  const { log } = quorum.node(1)
  const read = t.capture(log, 'read', log.read.bind(log) as Any)
  db.release()
  await clock.advance(100)
  t.equal(read()[0]?.args[0], baseOffset)
  t.strictSame(db.texts, ['a', 'b'])
})

for (const trigger of ['request', 'time']) {
  t.test(`a snapshot by ${trigger} begins between two calls, even if the next follows at once`, async (t) => {
    const { clock, raft, db, proposal } = await applying(
      t,
      trigger === 'time' ? { snapshotIntervalMs: 5_000 } : {},
    )
    raft.propose(Buffer.from('b'))
    const requests = trigger === 'request' ? [raft.snapshot(), raft.snapshot()] : []
    await clock.advance(5_000)
    t.strictSame(db.methods.snapshot.calls, [])
    db.step()
    await clock.advance(100)
    await Promise.all(requests)
    t.strictSame([db.methods.snapshot.calls.length, db.texts], [1, ['a']])
    t.equal(raft.status().snapshot?.endOffset, proposal.lastOffset + 1)
  })
}

t.test('close returns although the promise hangs, and ends everything that waits', async (t) => {
  const { raft, close, proposal, db } = await applying(t)
  const waits: Promise<unknown>[] = [raft.snapshot(), raft.applied(proposal.lastOffset + 1)]
  const rejected = waits.map((wait) => t.rejects(wait, { code: 'RAFT_CLOSED' }))
  await close()
  await Promise.all(rejected)
  t.has(await proposal.outcome, { status: 'unknown' })
  t.equal(offsetOf(raft.resumePoint()), proposal.lastOffset + 1, 'apply can still store its point')
  t.strictSame(db.methods.snapshot.calls, [])
})

t.test("the leader's snapshot waits for the promise", async (t) => {
  for (const ending of ['resolves', 'hangs']) {
    const { clock, quorum, open } = oneVoter(t)
    const leader = await open(database().methods, { snapshotRetainCount: 1 })
    const db = database()
    const { raft, close } = await open(db.methods, { id: 2 })
    db.hold()
    await leader.write('a')
    await clock.advance(100)
    const pendingEnd = leader.raft.nextOffset
    quorum.network.isolate(2)
    await clock.advance(1_000)
    await leader.write('b')
    const { endOffset } = (await leader.snapshot())!
    quorum.network.reconnect(2)
    await clock.advance(2_000)
    t.strictSame([raft.status().startOffset, db.methods.load.calls], [endOffset, []])
    t.equal(offsetOf(raft.resumePoint()), pendingEnd, 'apply can still store its point')
    if (ending === 'hangs') await close()
    db.release()
    await clock.advance(100)
    t.strictSame(db.texts, ending === 'hangs' ? ['a'] : ['a', 'b'])
  }
})

for (const awaitsApply of [true, false]) {
  t.test(
    `resumePoint has the batches of every apply, also of the first after a start (${awaitsApply})`,
    async (t) => {
      const { clock, open } = oneVoter(t)
      const first = await open()
      await first.write('a')
      await first.close()
      const started = Promise.withResolvers<undefined>()
      const [points, ends]: number[][] = [[], []]
      const note = (batches: Batch[]) => {
        points!.push(offsetOf(raft.resumePoint()))
        ends!.push(batches.at(-1)!.baseOffset + batches.at(-1)!.count)
      }
      const apply = awaitsApply ? async (batches: Batch[]) => note(batches) : note
      const { raft } = await open({ awaitsApply, apply, resume: () => started.promise })
      started.resolve(undefined)
      await clock.advance(1_000)
      t.ok(ends!.length > 0)
      t.strictSame(points, ends)
    },
  )
}

t.test('a point from inside apply resumes after its batches, with their sessions', async (t) => {
  const { raft, close, open, clock, proposal } = await applying(t)
  const point = raft.resumePoint()!
  await close()
  const db = database()
  const resume = async (isUsable: Any) => ((await isUsable(point)) ? point : undefined)
  const next = await open({ ...db.methods, resume })
  const session = { id: proposal.baseOffset - 1, sequence: 1 }
  const repeated = await clock.settle(next.raft.submit(Buffer.from('a'), { session }))
  t.has(repeated, { status: 'committed', baseOffset: proposal.baseOffset })
  t.strictSame(db.texts, [])
})

t.test('a rejection, also of a thenable, or an exception stops the node', async (t) => {
  // oxlint-disable-next-line unicorn/no-thenable
  const thenable = () => ({ then: (_: unknown, rejected: Any) => rejected(failure) })
  for (const apply of [fail, reject, thenable]) {
    const node = await oneVoter(t).open({ awaitsApply: true, apply })
    t.equal(await node.failed(), failure)
  }
})

t.test('apply may also return nothing', async (t) => {
  t.equal(await (await oneVoter(t).open({ awaitsApply: true })).write('a'), 'committed')
})

t.test('without the flag, the error for a promise names it', async (t) => {
  t.match(await (await oneVoter(t).open({ apply: hang })).failed(), { message: /`awaitsApply: true`/ })
})

t.test('a rejection without a reason stops the node with an error', async (t) => {
  const rejects = () => Promise.reject()
  for (const methods of [{ awaitsApply: true, apply: rejects }, { ready: rejects }])
    t.has(await (await oneVoter(t).open(methods)).failed(), { code: 'RAFT_STATE_MACHINE_INVALID' })
})
