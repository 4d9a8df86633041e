import t from 'tap'
import type { Any } from '../../../src/schema/definition/any.ts'
import { deposits } from '../../support/consuming.ts'
import { byOffset, never, openVirtual } from '../../support/virtual-consuming.ts'

const dueAt = () => 0
const fail = () => Promise.reject(new Error('the service is away'))
const outages: [string, () => Promise<never>, number, object][] = [
  ['fails', fail, 300, { key: byOffset }],
  ['fails', fail, 60, { dueAt, batch: 100, backoffMs: 25 }],
  ['hangs', never, 60, { key: byOffset, stallMs: 2_000, backoffMs: 10 }],
]

for (const [what, away, seconds, options] of outages)
  t.test(
    `while a service ${what} for ${seconds} s, few events are parked, with [${Object.keys(options).join()}]`,
    async (t) => {
      const { store, run, write, clock, until, info, problems } = await openVirtual(t)
      const sent = new Set<number>()
      let calls = 0
      let isAway = true
      const handler = (given: Any) => {
        if (isAway) return (calls++, away())
        for (const { offset } of [given].flat()) sent.add(offset)
        return undefined
      }
      await run(store.consume('mail', deposits, handler, { ...options, onFailure: 'park' }))
      for (let count = 0; count < 30; count++)
        await write(10).then(() => clock.advance((1_000 * seconds) / 30))
      const { parked } = await info()
      t.ok(parked.length <= 4 && calls < 400, `${parked.length} are parked after ${calls} calls`)
      t.match(await problems(), [{ code: 'STORE_CONSUMER_STALLED' }])
      isAway = false
      // A call that never returns is repeated after ten stalls.
      t.ok((await until(() => sent.size > 200, 1_000)) <= (away === never ? 23_000 : 16_000))
      await until(async () => (await info()).pending === 0, 5_000)
      t.ok(sent.size + (await info()).parked.length === 300 && sent.size >= 295, `${sent.size} are sent`)
      await until(async () => (await problems()).length === 0, 500, 2_000)
    },
  )

for (const options of [{ key: byOffset }, { dueAt }])
  t.test(`runs of bad events hold up no good one, with [${Object.keys(options).join()}]`, async (t) => {
    const { store, run, write, clock, until } = await openVirtual(t)
    const sent: number[] = []
    const handler = ({ offset, data }: Any) => (data.account === 'bad' ? fail() : sent.push(offset))
    await run(store.consume('mail', deposits, handler, { ...options, retries: Infinity }))
    await write(30, 'bad')
    await clock.advance(30_000)
    const good = await write()
    await write(10, 'bad')
    t.ok((await until(() => sent.includes(good), 100, 2_000)) <= 1_000)
  })

t.test('a burst of calls that never return is repeated within twenty stalls', async (t) => {
  const { store, run, write, until } = await openVirtual(t)
  await write(8)
  let calls = 0
  await run(store.consume('mail', deposits, () => ++calls <= 8 && never(), { key: byOffset, stallMs: 1_000 }))
  t.ok((await until(() => calls === 16, 500, 30_000)) <= 20_000)
})

t.test('the stalls of calls from before a success begin no outage', async (t) => {
  const { store, run, write, clock, logged } = await openVirtual(t)
  await write(8)
  await run(
    store.consume('mail', deposits, ({ offset }: Any) => offset <= 8 && never(), {
      key: byOffset,
      stallMs: 2_000,
    }),
  )
  await clock.advance(500)
  await write()
  await clock.advance(5_000)
  t.same(
    new Set(logged.map(({ message }) => /stallMs|every call/.exec(message)?.[0])),
    new Set(['stallMs', undefined]),
  )
})

t.test('a new term during an outage retries no more events than the last', async (t) => {
  const { store, run, write, clock } = await openVirtual(t)
  await write(12)
  let calls = 0
  await run(store.consume('mail', deposits, () => (calls++, fail()), { key: byOffset }))
  await clock.advance(10_000)
  await run(store.consumers.pause('mail'))
  await clock.advance(3_000)
  calls = 0
  await run(store.consumers.resume('mail'))
  await clock.advance(1_000)
  t.ok(calls > 0 && calls <= 5, `${calls} calls`)
})

for (const options of [{}, { key: byOffset }])
  t.test(
    `an outage stays a problem while events are parked, with [${Object.keys(options).join()}]`,
    async (t) => {
      const { store, run, write, clock, info, problems } = await openVirtual(t)
      await write(20)
      await run(
        store.consume('mail', deposits, fail, {
          ...options,
          retries: 2,
          backoffMs: 2_000,
          onFailure: 'park',
        }),
      )
      await clock.advance(35_000)
      const { length } = (await info()).parked
      const counts = new Set<number>()
      for (let count = 0; count < 24; count++)
        await clock.advance(1_370).then(async () => counts.add((await problems()).length))
      t.ok((await info()).parked.length > length)
      t.same([...counts], [1])
    },
  )

t.test('a consumer of which every second call fails keeps its speed', async (t) => {
  const { store, run, write, until } = await openVirtual(t)
  let sent = 0
  await write(200)
  await run(
    store.consume('mail', deposits, ({ offset }: Any) => (offset % 2 === 0 ? fail() : sent++), {
      key: byOffset,
    }),
  )
  t.ok((await until(() => sent === 100, 10)) <= 100)
})

t.test(
  'a consumer that has ended at the limit of parked events is a problem until it runs again',
  async (t) => {
    const { store, run, write, problems } = await openVirtual(t)
    await write(1_001)
    const options = { key: byOffset, retries: 0, onFailure: 'park' }
    const consumer: Any = await run(store.consume('mail', deposits, fail, options))
    t.match(await run(consumer.failed), { code: 'STORE_CONSUMER_FAILED', message: /1000 parked/ })
    await run(store.consumers.discard('mail'))
    t.match(await problems(), [{ code: 'STORE_CONSUMER_FULL', details: { consumer: 'mail', parked: 1_000 } }])
    await run(store.consume('mail', deposits, () => undefined, options))
    t.same(await problems(), [])
  },
)

for (const narrow of ['dueAt', 'neither'])
  t.test(`a narrower query neither ends a consumer nor loses an event, with ${narrow}`, async (t) => {
    const { store, run, write, clock, until, info, problems } = await openVirtual(t)
    const later = { dueAt: ({ timeMs }: Any) => timeMs + 5_000 }
    const seen: number[] = []
    const handler = ({ offset }: Any) => void seen.push(offset)
    const wide = () => run<Any>(store.consume('expiry', { types: ['Deposited', 'Owed'] }, handler, later))
    await write(1_200)
    await run(store.execute.owe({ account: 'ann', cents: 1 }))
    const first = await wide()
    await until(async () => (await info()).pending === 1_201)
    await run(first.close())
    const second: Any = await run(
      store.consume('expiry', { types: ['Owed'] }, handler, narrow === 'dueAt' ? later : {}),
    )
    await run(store.consumers.reached('expiry', 1_201), 500)
    await clock.advance(1_000)
    t.same([seen, second.isActive, await problems()], [[1_201], true, []])
    t.match(await info(), { lagMs: 0, parked: { length: 500 }, pending: 700 })
    await run(second.close())
    await wide()
    await run(store.consumers.replay('expiry'))
    await until(() => seen.length === 1_201)
    t.equal(new Set(seen).size, 1_201)
  })
