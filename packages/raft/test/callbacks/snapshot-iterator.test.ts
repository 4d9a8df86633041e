import type { Batch } from '@quorate/base'
import { overlapsSnapshots } from '@quorate/base/internal'
import { openMemorySnapshots } from '@quorate/log/memory'
import t, { type Test } from 'tap'
import {
  type Any,
  fail,
  failure,
  hang,
  loggerOf,
  record,
  reject,
} from '../../../base/test/support/recorder.ts'
import { oneVoter, textsOf } from './voter.ts'

/** Snapshots whose `create` first waits for `before`. */
async function snapshotsWith(t: Test, before: () => Promise<unknown>) {
  const snapshots = await openMemorySnapshots()
  t.teardown(() => snapshots.close())
  const create = snapshots.create.bind(snapshots)
  return Object.assign(snapshots, { create: (snapshot: Any) => before().then(() => create(snapshot)) })
}

/** An endless iterable that records the calls of its `return`. */
function endless(next: () => unknown, end: () => unknown = () => ({ done: true })) {
  const iterator = { next, return: record(end) }
  return { ended: iterator.return, snapshot: () => ({ [Symbol.asyncIterator]: () => iterator }) }
}

const piece = async () => ({ value: Buffer.from('state') })
const reported = (write: Any): string[] =>
  write.calls.filter(([{ code }]: Any) => code === 'SNAPSHOT_FAILED').map(([, message]: Any) => message)

const counters = {
  generator: (count: Uint8Array) =>
    function* () {
      yield Uint8Array.from(count)
    },
  'async generator': (count: Uint8Array) =>
    async function* () {
      yield Uint8Array.from(count)
    },
  'generator of its live buffer': (count: Uint8Array) =>
    function* () {
      yield count
    },
  'generator of promises': (count: Uint8Array) =>
    function* () {
      yield Promise.resolve(Uint8Array.from(count))
    },
}

for (const [form, snapshotOf] of Object.entries(counters)) {
  t.test(`a snapshot that is a ${form} lacks the writes that arrive while its file is created`, async (t) => {
    const created = Promise.withResolvers<void>()
    const snapshots = await snapshotsWith(t, () => created.promise)
    const { clock, open } = oneVoter(t)
    const start = async () => {
      const count = new Uint8Array(1)
      const methods = {
        apply: (batches: Batch[]) => void (count[0]! += textsOf(batches).length),
        snapshot: snapshotOf(count),
        load: async (contents: AsyncIterable<Uint8Array>) =>
          count.set(Buffer.concat(await Array.fromAsync(contents))),
      }
      return { ...(await open(methods, { snapshots })), count }
    }
    const first = await start()
    await first.write('a')
    const taken = first.raft.snapshot()
    await first.write('b')
    created.resolve()
    await clock.settle(taken)
    await first.close()
    t.equal((await start()).count[0], 2)
  })
}

t.test('the iterator is returned if the file cannot be created', async (t) => {
  const { snapshot, ended } = endless(piece)
  const node = await oneVoter(t).open({ snapshot }, { snapshots: await snapshotsWith(t, reject) })
  await t.rejects(node.snapshot(), failure)
  t.equal(ended.calls.length, 1)
})

t.test('the iterator is returned after a piece that is not bytes', async (t) => {
  const { snapshot, ended } = endless(async () => ({ value: 'text' }))
  const node = await oneVoter(t).open({ snapshot })
  await t.rejects(node.snapshot(), { code: 'RAFT_STATE_MACHINE_INVALID' })
  t.equal(ended.calls.length, 1)
})

t.test('close waits neither for a piece nor for return, which follows that piece', async (t) => {
  const read = Promise.withResolvers<void>()
  const { snapshot, ended } = endless(() => read.promise.then(piece), hang)
  const { clock, open } = oneVoter(t)
  const node = await open({ snapshot })
  const abandoned = t.rejects(node.raft.snapshot(), { code: 'RAFT_CLOSED' })
  await clock.advance(100)
  await node.close()
  await abandoned
  t.equal(ended.calls.length, 0, 'a cursor may allow only one operation at a time')
  read.resolve()
  await clock.advance(0)
  t.equal(ended.calls.length, 1)
})

t.test('a failure to create the file does not wait for the first piece', async (t) => {
  const { snapshot } = endless(hang)
  const node = await oneVoter(t).open({ snapshot }, { snapshots: await snapshotsWith(t, reject) })
  await t.rejects(node.snapshot(), failure)
})

t.test('an iterator whose next has rejected is not returned', async (t) => {
  const { snapshot, ended } = endless(reject)
  await t.rejects((await oneVoter(t).open({ snapshot })).snapshot(), failure)
  t.strictSame(ended.calls, [])
})

t.test('a failure of snapshotMade is not reported as a missing snapshot', async (t) => {
  const write = record()
  const options = { snapshotIntervalBytes: 1, logger: loggerOf(write) }
  const node = await oneVoter(t).open({ snapshot: () => [], snapshotMade: fail }, options)
  t.equal(node.raft.status().snapshotFailure, undefined)
  t.match(reported(write), [/^the snapshot was made, but/])
})

t.test('the status has the message of a thrown object that is not an error', async (t) => {
  const snapshot = () => {
    throw { code: 'BUSY', message: 'the database is busy' }
  }
  const node = await oneVoter(t).open({ snapshot }, { snapshotIntervalBytes: 1 })
  t.equal(node.raft.status().snapshotFailure, 'the database is busy')
})

t.test('an iterator that has finished is not returned', async (t) => {
  const { snapshot, ended } = endless(async () => ({ done: true }))
  await (await oneVoter(t).open({ snapshot })).snapshot()
  t.strictSame(ended.calls, [])
})

t.test('a failure of return is reported beside that of the snapshot', async (t) => {
  for (const end of [fail, reject]) {
    const write = record()
    const { snapshot } = endless(async () => ({ value: 'text' }), end)
    const node = await oneVoter(t).open({ snapshot }, { logger: loggerOf(write) })
    await t.rejects(node.snapshot(), { code: 'RAFT_STATE_MACHINE_INVALID' })
    t.match(reported(write), [/cannot close the iterator.*the callback has failed/])
  }
})

t.test('the status has the cause of a failed snapshot until one succeeds', async (t) => {
  let snapshot: () => unknown = fail
  const node = await oneVoter(t).open({ snapshot: () => snapshot() }, { snapshotIntervalBytes: 1 })
  t.equal(node.raft.status().snapshotFailure, failure.message)
  snapshot = () => []
  await node.snapshot()
  t.equal(node.raft.status().snapshotFailure, undefined)
})

t.test('no snapshot begins during load, by time or on request', async (t) => {
  const { clock, quorum, open } = oneVoter(t)
  const leader = await open({}, { snapshotRetainCount: 1 })
  const [read, loaded] = [Promise.withResolvers<void>(), Promise.withResolvers<void>()]
  const snapshot = record(async function* () {
    await read.promise
    yield* []
    if (snapshot.calls.length === 1) fail()
  })
  const load = record((contents) => Array.fromAsync(contents).then(() => loaded.promise))
  const write = record()
  const options = { id: 2, snapshotIntervalMs: 300, logger: loggerOf(write) }
  const { raft } = await open({ snapshot, load }, options)
  const requested = raft.snapshot()
  quorum.network.isolate(2)
  await clock.advance(1_000)
  await leader.write('a')
  const { endOffset } = (await leader.snapshot())!
  quorum.network.reconnect(2)
  await clock.settle(load.called())
  read.resolve()
  await clock.advance(1_000)
  t.equal(snapshot.calls.length, 1, 'only the one that began before')
  loaded.resolve()
  t.has(await clock.settle(requested), { endOffset })
  t.strictSame(reported(write), [], 'a snapshot that fails beside load is no fault')
})

for (const ending of ['ends', 'fails'])
  t.test(`a snapshot at a boundary begins when the previous iterator ${ending}`, async (t) => {
    const texts: string[] = []
    const steps: string[] = []
    const read = Promise.withResolvers<void>()
    const methods = {
      apply: (batches: Batch[]) => void texts.push(...textsOf(batches)),
      async *snapshot() {
        const state = texts.join('')
        steps.push(`begin ${state}`)
        await read.promise
        yield Buffer.from(state)
        steps.push(`end ${state}`)
        if (ending === 'fails' && state === 'a') fail()
      },
    }
    const boundaries = { isBoundary: (batch: Batch) => textsOf([batch])[0] !== 'c', pending: () => undefined }
    const { clock, open } = oneVoter(t)
    const node = await open(methods, { boundaries, logger: loggerOf(record()) })
    await node.write('a')
    await node.write('b')
    const end = node.raft.nextOffset
    const compacted = node.raft.compactThrough(end - 1)
    const later = node.raft.submit(Buffer.from('c'))
    await clock.advance(100)
    read.resolve()
    await clock.advance(100)
    t.has(await later, { status: 'committed' })
    t.equal(await compacted, end)
    t.strictSame(steps.slice(0, 4), ['begin a', 'end a', 'begin ab', 'end ab'])
  })

t.test("no write waits at a boundary for an array, or for a store's iterator", async (t) => {
  for (const isStore of [false, true]) {
    const created = Promise.withResolvers<void>()
    const snapshots = await snapshotsWith(t, () => created.promise)
    const boundaries = { isBoundary: () => true, pending: () => undefined, [overlapsSnapshots]: isStore }
    const snapshot = record(() => (isStore ? [Buffer.of(1)].values() : [Buffer.of(1)]))
    const node = await oneVoter(t).open({ snapshot }, { boundaries, snapshots })
    for (const text of 'abc') await node.write(text)
    t.equal(snapshot.calls.length, 3)
    created.resolve()
  }
})

for (const pending of ['next', 'return'])
  for (const cause of ['boundary', 'request'])
    t.test(`a ${cause} waits for the pending ${pending} of an abandoned iterator`, async (t) => {
      const gate = Promise.withResolvers<void>()
      const { snapshot: first, ended } =
        pending === 'next' ? endless(() => gate.promise.then(piece)) : endless(piece, () => gate.promise)
      const started = record(() => [].values())
      const snapshot = record((): unknown =>
        snapshot.calls.length === 1 ? first() : { [Symbol.iterator]: started },
      )
      const snapshots = await snapshotsWith(t, async () => snapshot.calls.length === 1 && fail())
      const boundaries = { isBoundary: () => true, pending: () => undefined }
      const { clock, open } = oneVoter(t)
      const node = await open({ snapshot }, { boundaries, snapshots, logger: loggerOf(record()) })
      await node.write('a')
      await clock.advance(100)
      const second = cause === 'boundary' ? node.raft.submit(Buffer.from('b')) : node.raft.snapshot()
      await clock.advance(100)
      t.equal(started.calls.length, 0)
      gate.resolve()
      await clock.advance(100)
      await second
      t.strictSame([ended.calls.length, snapshot.calls.length, snapshots.all.length], [1, 2, 1])
    })

t.test('a request that waits for an earlier snapshot starts no iterator after close', async (t) => {
  const next = record(hang)
  const { clock, open } = oneVoter(t)
  const node = await open({ snapshot: endless(next).snapshot })
  const requests = [1, 2].map(() => t.rejects(node.raft.snapshot(), { code: 'RAFT_CLOSED' }))
  await clock.advance(100)
  await node.close()
  await Promise.all(requests)
  t.equal(next.calls.length, 1)
})

for (const code of ['RAFT_FAILED', 'RAFT_CLOSED'])
  t.test(`a first load that ends in ${code} gives no snapshot, and compactThrough that code`, async (t) => {
    const { open } = oneVoter(t)
    const first = await open({}, { snapshotRetainCount: 1 })
    await first.snapshot()
    await first.close()
    const loaded = Promise.withResolvers<void>()
    const node = await open({ load: () => loaded.promise })
    const results = Promise.allSettled([node.raft.snapshot(), node.raft.compactThrough(0)])
    if (code === 'RAFT_FAILED') loaded.reject(failure)
    else await node.close()
    t.has(await results, [{ status: 'fulfilled', value: undefined }, { reason: { code } }])
  })
