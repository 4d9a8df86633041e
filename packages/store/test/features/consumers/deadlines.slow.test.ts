import t from 'tap'
import type { Any } from '../../../src/schema/definition/any.ts'
import { deposits } from '../../support/consuming.ts'
import { openVirtual } from '../../support/virtual-consuming.ts'

const after = (ms: number) => ({ dueAt: ({ timeMs }: Any) => timeMs + ms })

for (const options of [{}, { batch: 100 }])
  t.test(
    `a longer delay also applies to the pending events, with [${Object.keys(options).join()}]`,
    async (t) => {
      const { store, run, write, clock, until, info } = await openVirtual(t)
      const ages: number[] = []
      const handler = (given: Any) =>
        void ages.push(...[given].flat().map(({ timeMs }) => clock.wallTime() - timeMs))
      await write(20)
      const first: Any = await run(
        store.consume('expiry', deposits, handler, { ...options, ...after(5_000) }),
      )
      await until(async () => (await info()).pending === 20)
      await run(first.close())
      await run(store.consume('expiry', deposits, handler, { ...options, ...after(12_000) }))
      await clock.advance(8_000)
      t.match(await info(), { pending: 20, lagMs: 0 })
      await until(() => ages.length === 20)
      t.same(
        ages.filter((ms) => ms < 12_000 || ms > 12_100),
        [],
      )
    },
  )

t.test('a dueAt that reads the clock postpones an event once for each holder', async (t) => {
  const { store, run, write, clock, until, info } = await openVirtual(t)
  let calls = 0
  const start = () =>
    run<Any>(store.consume('expiry', deposits, () => calls++, { dueAt: () => clock.wallTime() + 1_000 }))
  await write()
  const first = await start()
  await until(async () => (await info()).pending === 1)
  await run(first.close())
  await start()
  t.ok((await until(() => calls === 1, 100, 5_000)) <= 2_100)
})

t.test('a duration or a time in seconds warns once, and 0 or a past time does not', async (t) => {
  const { store, run, write, clock, logged } = await openVirtual(t)
  await write(2)
  const times = { duration: 900_000, seconds: clock.wallTime() / 1_000, zero: 0, past: Date.UTC(2001, 0) }
  for (const [name, time] of Object.entries(times)) {
    await run(store.consume(name, deposits, () => undefined, { dueAt: () => time }))
    await run(store.consumers.reached(name, 2))
  }
  t.same(
    logged.map(({ code, consumer }) => `${code} ${consumer}`),
    ['STORE_DEADLINE_IMPLAUSIBLE duration', 'STORE_DEADLINE_IMPLAUSIBLE seconds'],
  )
})

for (const traffic of ['a write in each round trip', 'none'])
  t.test(
    `a deadline whose command writes nothing takes at most three round trips, with traffic: ${traffic}`,
    async (t) => {
      const roundTripMs = 10
      const count = 50
      const { store, run, write, clock, wait, until, requests } = await openVirtual(t, roundTripMs)
      const starts: { ms: number; requests: number }[] = []
      const handler = (_: Any, { execute }: Any) => {
        starts.push({ ms: clock.now(), requests: requests.append + requests.read })
        return execute.look()
      }
      await write(count + 1)
      await run(store.consume('expiry', deposits, handler, after(1_000)))
      const keepWriting = async () => {
        const writes: Promise<unknown>[] = []
        for (; starts.length <= count; await wait(roundTripMs))
          writes.push(store.execute.deposit({ account: 'bob', cents: 1 }))
        await Promise.all(writes)
      }
      if (traffic === 'none') await until(() => starts.length > count)
      else await run(keepWriting(), 100)
      const waited = (starts[count]!.ms - starts[0]!.ms) / roundTripMs / count
      const sent = (starts[count]!.requests - starts[0]!.requests) / count
      t.ok(waited <= 3, `each waits for ${waited} round trips`)
      if (traffic === 'none') t.ok(sent <= 3, `the log gets ${sent} requests for each`)
    },
  )
