import t, { type Test } from 'tap'
import type { Any } from '../../../src/schema/definition/any.ts'
import { deposits } from '../../support/consuming.ts'
import { range } from '../../support/ledger.ts'
import { byOffset, never, openVirtual } from '../../support/virtual-consuming.ts'

const dueAt = () => 0
const leaseMs = 1_000

/** Runs a consumer of eight events under a supervisor. A call with the fifth ends its process, `most` times. */
async function supervised(t: Test, options: object, most: number) {
  const world = await openVirtual(t)
  const { run, wait } = world
  const state = {
    deaths: 0,
    isDown: false,
    store: world.store,
    sent: new Set<number>(),
    calls: [] as number[][],
  }
  const consume = ({ store, die }: Any) => {
    let isDead = false
    const handler = async (given: Any) => {
      const offsets = [given].flat().map(byOffset)
      state.calls.push(offsets)
      await wait(offsets.includes(5) ? 10 : 20)
      if (offsets.includes(5) && state.deaths < most) {
        state.deaths += 1
        state.isDown = isDead = true
        return die()
      }
      for (const offset of isDead ? [] : offsets) state.sent.add(offset)
    }
    state.store = store
    return run(store.consume('mail', deposits, handler, { leaseMs, ...options }))
  }
  await world.write(8)
  await consume(world)
  const until = (isDone: () => unknown) =>
    world.until(
      async () => {
        if (!state.isDown) return isDone()
        state.isDown = false
        await consume(await world.start())
        return false
      },
      200,
      60_000,
    )
  return { ...world, state, until }
}

for (const options of [
  {},
  { batch: 100 },
  { key: byOffset },
  { dueAt, concurrency: 4 },
  { dueAt, batch: 100 },
])
  t.test(
    `an event that ends three processes is parked alone, with [${Object.keys(options).join()}]`,
    async (t) => {
      const { state, until, info, codes, write } = await supervised(
        t,
        { ...options, onFailure: 'park' },
        Infinity,
      )
      await until(() => state.sent.size === 7)
      t.same([state.deaths, (await info()).parked], [3, [5]])
      t.match(await info(), { failure: { offset: 5, code: 'STORE_CONSUMER_DIED' } })
      t.ok(codes().includes('STORE_CONSUMER_DIED'))
      state.calls.length = 0
      await write(3)
      await until(() => state.calls.length > 0)
      t.equal(state.calls[0]!.length, 'batch' in options ? 3 : 1, 'batches return after the trial')
    },
  )

t.test('two deaths park nothing', async (t) => {
  const { state, until, info } = await supervised(t, { key: byOffset, onFailure: 'park' }, 2)
  await until(() => state.sent.size === 8)
  t.same((await info()).parked, [])
})

t.test("three deaths pause a consumer with 'pause', and the event is tried again after resume", async (t) => {
  const { state, until, info, problems, run } = await supervised(t, { onFailure: 'pause' }, 3)
  await until(async () => (await info()).state === 'paused')
  t.match([state.deaths, await problems()], [3, [{ details: { consumer: 'mail', offset: 5 } }]])
  await run(state.store.consumers.resume('mail'))
  await until(() => state.sent.size === 8)
})

t.test("with 'stop', deaths are only reported", async (t) => {
  const { state, until, info, logged } = await supervised(t, {}, 4)
  await until(() => state.sent.size === 8)
  t.match(await info(), { parked: { length: 0 }, failure: { offset: 5, code: 'STORE_CONSUMER_DIED' } })
  t.same(
    logged.flatMap(({ deaths }) => deaths ?? []),
    [2, 3, 4],
  )
})

t.test('holders that lose the name by a stall have not died', async (t) => {
  const { store, run, write, clock, codes, info } = await openVirtual(t)
  await write()
  const options = { leaseMs: 200, stallMs: 400, retries: Infinity, onFailure: 'park' }
  for (const _ of range(0, 2)) await run(store.consume('mail', deposits, never, options))
  await clock.advance(6_000)
  t.same([new Set(codes()), (await info()).parked], [new Set(['STORE_CONSUMER_STALLED']), []])
})

t.test('a takeover after a close stores no more than the name, the position and the release', async (t) => {
  const { store, run, write } = await openVirtual(t)
  await run(run<Any>(store.consume('mail', deposits, () => undefined)).then((first) => first.close()))
  const last = await write(20)
  const second: Any = await run(store.consume('mail', deposits, () => undefined))
  await run(store.consumers.reached('mail', last))
  await run(second.close())
  t.equal(store.offset, last + 3)
})
