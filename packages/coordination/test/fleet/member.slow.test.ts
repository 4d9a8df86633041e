import { once } from 'node:events'
import { sleep } from '@quorate/base'
import { manualClock, seededRandom } from '@quorate/base/testing'
import { openMemoryLog } from '@quorate/log/memory'
import { command, openStore, partOf, scope, StoreError } from '@quorate/store'
import { localOrdering } from '@quorate/store/internal'
import t, { type Test } from 'tap'
import { z } from 'zod'
import { unprintable } from '../../../base/test/support/unprintable.ts'
import { assignUnit, fleet, joinFleet, type JoinFleetOptions } from '../../src/index.ts'
import { planes, recorder } from '../support/workers.ts'

const { manual, even } = planes(10_000)

async function open(t: Test, definition = manual) {
  const clock = manualClock()
  const random = seededRandom(1)
  const log = await openMemoryLog({ clock })
  const store = await openStore(definition, { log: localOrdering({ log, clock }), clock, random })
  t.teardown(() => store.close())
  const recorded = recorder()
  const join = async (id: string, work?: JoinFleetOptions['work'], more = {}) => {
    const link = {
      isCut: false,
      isLeaderNew: false,
      delayMs: 0,
      feed: undefined as PromiseWithResolvers<void> | undefined,
    }
    const workers = new Proxy(store.attempt.workers, {
      get: (commands: Record<string, (input: object) => unknown>, name: string) => async (input: object) => {
        if (link.isCut) throw new StoreError('STORE_NO_LEADER', 'no leader')
        const answer = await commands[name]!(input)
        if (link.delayMs > 0) await sleep(clock, link.delayMs)
        return link.isLeaderNew && name === 'heartbeat'
          ? { ...(answer as object), isLeaderNew: true }
          : answer
      },
    })
    const seen = {
      attempt: { workers },
      image: store.image,
      async *changes(options: object) {
        for await (const change of store.changes(options)) {
          await link.feed?.promise
          yield change
        }
      },
    } as unknown as typeof store
    const options = { ...recorded.options(id, work), clock, random, ...more }
    return Object.assign(await clock.settle(joinFleet(seen, 'workers', options)), { link })
  }
  const move = async (id: string, to?: string) => {
    await clock.settle(store.execute.move({ id, to }))
    await clock.advance(10)
  }
  const ids = () => [...store.image.workers.members].map(({ id }) => id)
  return { clock, store, join, move, ids, ...recorded }
}

t.test('timely heartbeats write nothing', async (t) => {
  const { clock, store, join, move, calls, warnings } = await open(t, even)
  const a = await join('a')
  await move('x', 'a')
  await clock.advance(500)
  const { offset } = store
  await clock.advance(30_000)
  t.same([store.offset, a.state, calls.length, warnings], [offset, 'online', 1, []])
})

t.test('a unit starts on its new owner only when the old work has returned', async (t) => {
  const { clock, store, join, move, calls, active, warnings } = await open(t)
  const returned = Promise.withResolvers<void>()
  await join('a', () => returned.promise)
  await join('b')
  await move('x', 'a')
  await move('x', 'b')
  t.match(calls[0]!.signal.reason, { code: 'COORDINATION_UNIT_REVOKED' })
  await clock.advance(20_000)
  t.same([active(), warnings], [[], ['COORDINATION_WORK_STUCK']])
  t.match(store.image.workers.units.get('x'), { owner: 'a', target: 'b' })
  t.match([...store.image.workers.failures], [{ unit: 'x', member: 'a', count: 1, error: /not returned/ }])
  returned.resolve()
  await clock.advance(10)
  t.same([active(), store.image.workers.failures.size], [['x@b'], 0])
  t.ok(calls[1]!.token > calls[0]!.token)
  t.match(store.image.workers.units.get('x'), { owner: 'b', token: calls[1]!.token })
})

t.test('a unit that is moved away and back starts again with a higher token', async (t) => {
  const { clock, join, move, calls, active } = await open(t)
  await join('a', (_, { signal }) => once(signal, 'abort').then(() => sleep(clock, 1_000)))
  await join('b')
  for (const to of ['a', 'b', 'a']) await move('x', to)
  t.same(active(), [])
  await clock.advance(1_000)
  t.same([active(), calls.length], [['x@a'], 2])
  t.ok(calls[1]!.token > calls[0]!.token)
})

t.test('a member that is cut off fences itself before its units move, and joins again', async (t) => {
  const { clock, join, move, active, warnings, calls } = await open(t, even)
  const a = await join('a')
  await move('x', 'a')
  await join('b')
  a.link.isCut = true
  await clock.advance(7_000)
  t.same([a.state, active()], ['fenced', []])
  t.match(calls[0]!.signal.reason, { code: 'COORDINATION_SESSION_LOST' })
  await clock.advance(2_400)
  t.same(active(), ['x@b'])
  t.same(warnings, ['COORDINATION_REQUEST_FAILED', 'COORDINATION_SESSION_LOST'])
  a.link.isCut = false
  await clock.advance(2_500)
  t.equal(a.state, 'online')
})

t.test('a member counts its lease from when it sent a heartbeat', async (t) => {
  const { clock, join, move, active } = await open(t)
  const a = await join('a')
  await move('x', 'a')
  a.link.delayMs = 4_000
  await clock.advance(2_100)
  a.link.isCut = true
  await clock.advance(6_000)
  t.same(active(), ['x@a'])
  await clock.advance(1_000)
  t.same(active(), [])
})

t.test('work starts again with a higher token if the session outlives the lease', async (t) => {
  const { clock, store, join, move, calls, active } = await open(t)
  const a = await join('a')
  await move('x', 'a')
  const { session } = store.image.workers.members.get('a')!
  a.link.isCut = true
  await clock.advance(7_100)
  t.same(active(), [])
  a.link.isCut = false
  await clock.advance(1_200)
  t.same([active(), store.image.workers.members.get('a')?.session], [['x@a'], session])
  t.ok(calls[1]!.token > calls[0]!.token)
})

t.test(
  'a member that receives no changes loses its session, and starts nothing from its stale rows',
  async (t) => {
    const { clock, join, move, active, calls } = await open(t)
    const a = await join('a')
    await join('b')
    await move('x', 'a')
    a.link.feed = Promise.withResolvers()
    await move('y', 'a')
    await move('x', 'b')
    await move('y', 'b')
    await clock.advance(20_000)
    t.same([active(), a.state], [['x@b', 'y@b'], 'fenced'])
    a.link.feed.resolve()
    await clock.advance(2_500)
    t.same([active(), a.state, calls.length], [['x@b', 'y@b'], 'online', 3])
  },
)

for (const [kind, thrown] of Object.entries(unprintable))
  t.test(`work that throws ${kind} counts as a failure`, async (t) => {
    const { clock, store, join, move } = await open(t)
    await join('a', () => {
      throw thrown
    })
    await move('x', 'a')
    await clock.advance(1_000)
    t.match(store.image.workers.failures.get('x'), { error: /./ })
  })

t.test('work that throws is retried with a backoff, and its failures clear once it has run', async (t) => {
  const { clock, store, join, move, calls, warnings } = await open(t)
  const timesMs: number[] = []
  await join('a', (_, { signal }) => {
    if (timesMs.push(clock.now()) <= 6) throw 'not an Error'
    return once(signal, 'abort')
  })
  await move('x', 'a')
  await clock.advance(13_000)
  const gapsMs = timesMs.slice(1).map((ms, index) => ms - timesMs[index]!)
  t.same(
    gapsMs.map((ms, index) => ms >= 100 * 2 ** index && ms <= 200 * 2 ** index + 10),
    Array(6).fill(true),
  )
  t.equal(calls[0]!.signal.reason, 'not an Error')
  t.match(store.image.workers.failures.get('x'), { count: 6, error: /not an Error/ })
  t.same(warnings, ['COORDINATION_WORK_FAILED'])
  await clock.advance(10_000)
  t.equal(store.image.workers.failures.size, 0)
})

t.test('work that returns early keeps its unit, and an abort is no failure', async (t) => {
  const { clock, store, join, move, calls, active, warnings } = await open(t)
  await join('a', () => undefined)
  await join('b', (_, { signal }) => sleep(clock, 1e9, signal))
  await move('x', 'a')
  await clock.advance(20_000)
  t.same([active(), calls.length], [['x@a'], 1])
  await move('x', 'b')
  await move('x', 'a')
  t.same([active(), store.image.workers.failures.size, warnings], [['x@a'], 0, []])
})

t.test('close moves the work first, and the last member does not wait', async (t) => {
  const { clock, store, join, active, ids, warnings } = await open(t, even)
  const a = await join('a')
  const b = await join('b')
  await clock.settle(store.execute.add({ ids: ['x', 'y'] }))
  await clock.advance(200)
  const closing = a.close()
  t.equal(a.state, 'stopping')
  await clock.settle(closing, 500)
  t.same([a.state, active(), ids()], ['gone', ['x@b', 'y@b'], ['b']])
  await clock.settle(b.close(), 500)
  t.same([active(), ids(), warnings], [[], [], []])
  await store.close()
  t.equal(clock.pendingTimers, 0)
})

t.test('close aborts the units that no placement moves after half of its limit', async (t) => {
  const { clock, join, move, active, ids, calls } = await open(t)
  const a = await join('a', undefined, { closeTimeoutMs: 2_000 })
  await move('x', 'a')
  const closing = a.close()
  await clock.advance(990)
  t.same(active(), ['x@a'])
  await clock.settle(closing, 300)
  t.same([active(), ids(), calls[0]!.signal.reason.code], [[], [], 'COORDINATION_CLOSED'])
})

t.test('close leaves a unit whose work does not return until the session expires', async (t) => {
  const { clock, join, move, active, warnings } = await open(t, even)
  const a = await join('a', () => new Promise(() => undefined), { closeTimeoutMs: 1_000 })
  await move('x', 'a')
  await join('b')
  await clock.settle(a.close(), 1_100)
  t.same([active(), warnings], [[], ['COORDINATION_WORK_STUCK']])
  await clock.advance(9_000)
  t.same(active(), ['x@b'])
})

t.test('an id is refused while its process runs, and is free when that session has ended', async (t) => {
  const { join, clock } = await open(t)
  const first = await join('a')
  await t.rejects(join('a'), { code: 'COORDINATION_MEMBER_EXISTS' })
  t.equal(first.state, 'online')
  first.link.isCut = true
  const startMs = clock.now()
  t.equal((await join('a')).state, 'online')
  t.ok(clock.now() - startMs > 7_000)
})

t.test(
  'a process that is paused while it waits for its id does not take a crashed one for running',
  async (t) => {
    const { clock, store, join, options } = await open(t)
    const crashed = await join('a')
    crashed.link.isCut = true
    const { workers } = store.attempt as unknown as { workers: { join(input: object): Promise<unknown> } }
    let requests = 0
    const slowJoin = async (input: object) => {
      const answer = await workers.join(input)
      if (++requests === 2) await sleep(clock, 11_000)
      return answer
    }
    const paused = {
      attempt: { workers: { ...workers, join: slowJoin } },
      image: store.image,
      changes: store.changes.bind(store),
    } as unknown as typeof store
    const member = await clock.settle(joinFleet(paused, 'workers', { ...options('a'), clock }))
    t.equal(member.state, 'online')
  },
)

t.test('a member whose store closes stops its work and is gone', async (t) => {
  const { clock, store, join, move, active, warnings } = await open(t)
  const a = await join('a')
  await move('x', 'a')
  await store.close()
  await clock.advance(0)
  t.same([a.state, active(), warnings, clock.pendingTimers], ['gone', [], ['COORDINATION_CLOSED'], 0])
  await a.close()
  await t.rejects(join('b'), { code: /_CLOSED$/ })
})

t.test('a member reports leaders that are too brief to end a session', async (t) => {
  const { clock, join, warnings } = await open(t)
  const a = await join('a')
  await clock.advance(25_000)
  t.same(warnings, [])
  a.link.isLeaderNew = true
  await clock.advance(21_000)
  t.same(warnings, ['COORDINATION_LEADER_UNSTABLE'])
})

t.test('a corrected placement runs when it is deployed', async (t) => {
  const clock = manualClock()
  const log = await openMemoryLog({ clock })
  const reopen = (definition: typeof even) =>
    clock.settle(openStore(definition, { log: localOrdering({ log, clock }), clock }))
  const first = await reopen({
    ...manual,
    place: manual.workers.onChange({ workers: manual.workers }, () => undefined),
  })
  await clock.settle(joinFleet(first, 'workers', { ...recorder().options('a'), clock }))
  await clock.settle(first.execute.add({ ids: ['x'] }))
  await clock.advance(500)
  await first.close()
  await using second = await reopen(even)
  await clock.advance(500)
  t.equal(second.image.workers.units.get('x')?.owner, 'a')
})

t.test('a join that fails leaves no member', async (t) => {
  const { store, join, ids, clock } = await open(t)
  const work = () => undefined
  await t.rejects(join(''), { code: 'COORDINATION_NAME_INVALID' })
  await t.rejects(join('a', work, { info: { zone: 5 } }), { code: 'STORE_INPUT_INVALID' })
  await t.rejects(join('a', work, { info: { zone: 'x'.repeat(3_000) } }), {
    code: 'COORDINATION_LIMIT_EXCEEDED',
  })
  await t.rejects(join('a', work, { sessionTimeoutMs: 5 }), TypeError)
  await t.rejects(join('a', work, { work: 5 }), TypeError)
  await t.rejects(joinFleet(store, 'move' as 'workers', { work }), /no fleet 'move'/)
  await t.rejects(join('a', work, { signal: AbortSignal.abort(new Error('enough')) }), /enough/)
  await clock.advance(0)
  t.same(ids(), [])
})

t.test('a fleet works in a scope, with a transform in its info', async (t) => {
  const crew = fleet(1, z.object({ port: z.string().transform(Number).pipe(z.int()) }))
  const give = command({ crew }, { to: z.string() }, (tx, { to }) => assignUnit(tx.crew, 'x', to))
  const clock = manualClock()
  const log = localOrdering({ log: await openMemoryLog({ clock }), clock })
  await using store = await openStore({ app: scope(1, { crew, give }) }, { log, clock })
  const { options, active } = recorder()
  await clock.settle(joinFleet(store, 'app.crew', { ...options('a'), info: { port: '1' }, clock }))
  await clock.settle(joinFleet(partOf(store, 'app'), 'crew', { ...options('b'), info: { port: '2' }, clock }))
  await clock.settle(store.execute.app.give({ to: 'b' }))
  await clock.advance(10)
  t.same([active(), store.image.app.crew.members.get('a')?.info], [['x@b'], { port: 1 }])
})
