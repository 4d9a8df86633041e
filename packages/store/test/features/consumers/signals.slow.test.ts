import t from 'tap'
import type { Any } from '../../../src/schema/definition/any.ts'
import { deposits } from '../../support/consuming.ts'
import { byOffset, never, openVirtual } from '../../support/virtual-consuming.ts'

const fail = () => Promise.reject(new Error('no'))

for (const options of [{}, { key: ({ data }: Any) => data.account }])
  for (const remedy of ['skip', 'discard'])
    t.test(
      `a failing replay holds up no new event, and ${remedy} ends it and its signals, with [${Object.keys(options).join()}]`,
      async (t) => {
        const { store, run, write, clock, until, info, problems, gauges } = await openVirtual(t)
        await write(1, 'bad')
        const seen: number[] = []
        const handler = ({ offset }: Any) => seen.push(offset) && offset === 1 && fail()
        const first: Any = await run(
          store.consume('mail', deposits, handler, { ...options, retries: 0, onFailure: 'park' }),
        )
        await run(store.consumers.reached('mail', 1))
        await run(first.close())
        await run(store.consume('mail', deposits, handler, options))
        await run(store.consumers.replay('mail'))
        await clock.advance(32_000)
        t.match(await problems(), [{ code: 'STORE_CONSUMER_STALLED', details: { offset: 1 } }])
        const good = await write()
        t.ok((await until(() => seen.includes(good))) <= 100)
        if (remedy === 'skip') t.equal(await run(store.consumers.skip('mail', await info())), 1)
        else await run(store.consumers.discard('mail'))
        await clock.advance(2_000)
        t.same(
          [await problems(), gauges.get('store_consumer_lag_ms'), (await info()).parked],
          [[], 0, remedy === 'skip' ? [1] : []],
        )
        await run(store.consumers.pause('mail'))
        await write()
        await t.rejects(run(store.consumers.skip('mail', await info())), { code: 'STORE_CONSUMER_MOVED' })
      },
    )

t.test('skip does not park a slow event in place of one that has stopped failing', async (t) => {
  const { store, run, write, wait, clock, info } = await openVirtual(t)
  await write(2)
  let failures = 0
  const handler = ({ offset }: Any) => (offset === 2 ? wait(5_000) : failures++ === 0 && fail())
  await run(store.consume('mail', deposits, handler, { key: byOffset }))
  await clock.advance(1_000)
  await t.rejects(run(store.consumers.skip('mail', await info())), { code: 'STORE_CONSUMER_MOVED' })
})

t.test('the signals of deadlines in batches clear after a short failure', async (t) => {
  const { store, run, write, clock, problems, gauges } = await openVirtual(t)
  const endMs = clock.now() + 1_000
  await run(
    store.consume('expiry', deposits, () => clock.now() < endMs && fail(), { dueAt: () => 0, batch: 100 }),
  )
  for (let count = 0; count < 60; count++) await write(2).then(() => clock.advance(50))
  await clock.advance(35_000)
  t.same([await problems(), gauges.get('store_consumer_lag_ms')], [[], 0])
})

t.test('a pause is a problem only if a failure has caused it, and until it ends', async (t) => {
  const { store, run, write, until, info, problems } = await openVirtual(t)
  await write()
  await run(store.consume('mail', deposits, fail, { retries: 0, onFailure: 'pause' }))
  await until(async () => (await info()).state === 'paused')
  t.match(await problems(), [{ code: 'STORE_CONSUMER_STALLED', details: { consumer: 'mail', offset: 1 } }])
  await run(store.consumers.skip('mail', await info()))
  t.equal((await problems()).length, 1)
  await run(store.consumers.resume('mail'))
  t.same(await problems(), [])
  await run(store.consumers.pause('mail'))
  t.same(await problems(), [])
})

t.test('only a consumer that has missed an erased event warns, also after a purge', async (t) => {
  const { store, run, write, logged } = await openVirtual(t)
  const queries = {
    handled: { ...deposits, tags: ['account:ann'] },
    other: { tags: ['account:bob'] },
    missed: { types: ['Withdrawn'], tags: ['account:ann'] },
  }
  const startAll = async () => {
    for (const [name, query] of Object.entries(queries)) {
      const consumer: Any = await run(store.consume(name, query, () => undefined))
      await run(store.consumers.reached(name, store.offset))
      await run(consumer.close())
    }
  }
  await write(1, 'bob').then(() => write())
  await startAll()
  await run(store.execute.withdraw({ account: 'ann', cents: 1 }))
  await run(store.execute.audit({}, { erase: { tags: ['account:ann'] } }))
  await startAll()
  await run(store.purge(), 100)
  await startAll()
  const warned = logged.filter(({ code }) => code === 'STORE_CONSUMER_OVERTAKEN')
  t.same(
    warned.map(({ consumer }) => consumer),
    ['missed', 'missed'],
  )
})

for (const other of ['is being retried', 'is handled'])
  t.test(`skip parks the event that the problem names, if one that has failed later ${other}`, async (t) => {
    const { store, run, write, wait, clock, info, problems } = await openVirtual(t)
    let calls = 0
    const handler = ({ offset }: Any) =>
      offset === 1 || ++calls === 1 ? fail() : other === 'is being retried' && wait(5_000)
    await write()
    await run(store.consume('mail', deposits, handler, { key: byOffset }))
    await clock.advance(33_000)
    const flaky = await write()
    await clock.advance(1_000)
    t.match([await problems(), await info()], [[{ details: { offset: 1 } }], { failure: { offset: flaky } }])
    t.equal(await run(store.consumers.skip('mail', await info())), 1)
    t.same((await info()).parked, [1])
  })

t.test('the erasure of an event whose call hangs ends its problem and releases its key', async (t) => {
  const { store, run, write, clock, until, problems } = await openVirtual(t)
  await write(1, 'bad')
  const next = await write()
  const seen: number[] = []
  const handler = ({ offset }: Any) => seen.push(offset) && offset === 1 && never()
  await run(store.consume('mail', deposits, handler, { key: () => 'all', stallMs: 20_000 }))
  await clock.advance(62_000)
  t.equal((await problems()).length, 1)
  await run(store.execute.audit({}, { erase: { tags: ['account:bad'] } }))
  t.ok((await until(async () => seen.includes(next) && (await problems()).length === 0, 500)) <= 2_000)
})
