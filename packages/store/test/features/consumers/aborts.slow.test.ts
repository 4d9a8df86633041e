import t from 'tap'
import type { Any } from '../../../src/schema/definition/any.ts'
import { deposits, relay } from '../../support/consuming.ts'
import { centsOf, range } from '../../support/ledger.ts'
import { byOffset, never, openVirtual } from '../../support/virtual-consuming.ts'

const dueAt = () => 0
const modes: Any[] = [{}, { batch: 100 }, { key: byOffset }, { dueAt, batch: 100 }]
const named = (options: object) => `with [${Object.keys(options).join()}]`

for (const options of modes) {
  t.test(`a handler that obeys its signal loses no event at a close, ${named(options)}`, async (t) => {
    const { store, run, write, wait, until } = await openVirtual(t)
    await write(40)
    const sent = new Set<number>()
    const handler = async (given: Any, { signal }: Any) => {
      for (const { offset } of [given].flat()) {
        await wait(10)
        if (signal.aborted) break
        sent.add(offset)
      }
    }
    const first: Any = await run(store.consume('mail', deposits, handler, options))
    await until(() => sent.size > 0, 5)
    await run(first.close())
    await run(store.consume('mail', deposits, handler, options))
    await run(store.consumers.reached('mail', 40), 100)
    t.equal(sent.size, 40)
  })

  t.test(
    `with drainMs, a close lets calls finish, keeps the name and starts no more, ${named(options)}`,
    async (t) => {
      const { store, run, write, wait, until } = await openVirtual(t)
      await write(120)
      const calls: Any[] = []
      const others: number[] = []
      const slow = async (given: Any, { signal }: Any) => {
        const call = { offsets: [given].flat().map(byOffset), isAborted: true }
        calls.push(call)
        await wait(3_000)
        call.isAborted = signal.aborted
      }
      const own = { ...options, leaseMs: 1_000 }
      const first: Any = await run(store.consume('mail', deposits, slow, { ...own, drainMs: 60_000 }))
      await run(
        store.consume(
          'mail',
          deposits,
          (given: Any) => void others.push(...[given].flat().map(byOffset)),
          own,
        ),
      )
      await until(() => calls.length > 0)
      const { length } = calls
      let isClosed = false
      void first.close().then(() => (isClosed = true))
      t.ok((await until(() => isClosed)) <= 3_100, 'it waits no longer than the calls')
      await run(store.consumers.reached('mail', 120), 100)
      t.same([calls.length, calls.filter(({ isAborted }) => isAborted)], [length, []])
      t.same([...calls.flatMap(({ offsets }) => offsets), ...others], range(1, 121))
    },
  )

  t.test(
    `a slow call is not repeated while it runs, and its late result counts, ${named(options)}`,
    async (t) => {
      const { store, run, write, wait } = await openVirtual(t)
      await write(3)
      const seen: number[] = []
      const handler = async (given: Any, delivery: Any) => {
        const events = [given].flat()
        seen.push(...events.map(byOffset))
        // The first event leaves a position to be stored, and the last commits nothing.
        if (events.some(({ offset }) => offset > 1)) await wait(3_600)
        if (events.some(({ offset }) => offset === 2))
          await relay({ data: { account: 'ann', cents: 2 } }, delivery)
      }
      await run(store.consume('mail', deposits, handler, { ...options, stallMs: 1_200, leaseMs: 200 }))
      await run(store.consumers.reached('mail', 3), 200)
      t.same([seen, await run(centsOf(store.events({ types: ['Withdrawn'] })))], [[1, 2, 3], [2]])
    },
  )

  t.test(
    `a return after a stall is delivered again if the handler has read its signal, ${named(options)}`,
    async (t) => {
      const { store, run, write } = await openVirtual(t)
      await write()
      let calls = 0
      // A wrapper may spread the delivery.
      const handler = (_: Any, { ...delivery }: Any) =>
        ++calls === 1 && new Promise((resolve) => delivery.signal.addEventListener('abort', resolve))
      await run(store.consume('mail', deposits, handler, { ...options, stallMs: 1_000 }))
      await run(store.consumers.reached('mail', 1), 200)
      t.equal(calls, 2)
    },
  )
}

for (const options of [{}, { key: byOffset }]) {
  t.test(
    `a return after a close counts if the handler has not read its signal, or has committed, ${named(options)}`,
    async (t) => {
      const { store, run, write, wait, clock } = await openVirtual(t)
      await write()
      const handlers = {
        ignores: () => wait(500),
        commits: (event: Any, delivery: Any) =>
          wait(500).then(() => delivery.signal.aborted && relay(event, delivery)),
      }
      for (const [name, handler] of Object.entries(handlers)) {
        const consumer: Any = await run(store.consume(name, deposits, handler, options))
        await clock.advance(100)
        await run(consumer.close(), 100)
        t.match(await run(consumer.status()), { position: 1 }, name)
      }
    },
  )

  t.test(`a close aborts a call after drainMs, ${named(options)}`, async (t) => {
    const { store, run, write, clock, until } = await openVirtual(t)
    await write()
    let signal: Any
    const handler = (_: Any, delivery: Any) =>
      new Promise((resolve) => (signal = delivery.signal).addEventListener('abort', resolve))
    const consumer: Any = await run(store.consume('mail', deposits, handler, { ...options, drainMs: 5_000 }))
    await until(() => signal)
    const closed = consumer.close()
    await clock.advance(4_999)
    t.notOk(signal.aborted)
    await clock.advance(1)
    t.ok(signal.aborted)
    await run(closed)
    t.match(await run(consumer.status()), { position: 0 })
  })

  t.test(
    `each stallMs uses up a retry, and only the tenth and the last repeat the call, ${named(options)}`,
    async (t) => {
      const { store, run, write, clock, info } = await openVirtual(t)
      await write()
      const startMs = clock.now()
      const seconds: number[] = []
      const handler = () => (seconds.push(Math.floor((clock.now() - startMs) / 1_000)), never())
      const limits = { stallMs: 1_000, leaseMs: 200, retries: 13, backoffMs: 0.001, onFailure: 'park' }
      await run(store.consume('mail', deposits, handler, { ...options, ...limits }))
      await clock.advance(13_900)
      t.same((await info()).parked, [])
      await clock.advance(1_000)
      t.same([seconds, (await info()).parked], [[0, 10, 13], [1]])
    },
  )
}

for (const options of [{ key: byOffset }, { dueAt }])
  t.test(`a call that hangs fails alone, and the holder keeps the name, ${named(options)}`, async (t) => {
    const { store, run, write, wait, clock, info } = await openVirtual(t)
    const hung: Any[] = []
    const late: number[] = []
    let handled = 0
    const handler = async ({ offset, timeMs }: Any, { signal }: Any) => {
      if (offset === 1) return hung.push(signal) && never()
      await wait(100)
      if (signal.aborted || clock.wallTime() - timeMs > 2_500) late.push(offset)
      handled += 1
    }
    await write()
    const consumer: Any = await run(
      store.consume('mail', deposits, handler, { ...options, stallMs: 2_000, onFailure: 'park' }),
    )
    for (let count = 0; count < 30; count++) await write().then(() => clock.advance(500))
    t.same([handled, late, hung.map(({ aborted }) => aborted), consumer.isActive], [30, [], [true], true])
    t.match(await info(), { failure: { offset: 1, code: 'STORE_CONSUMER_STALLED' } })
  })

t.test('a new term neither waits for a slow call nor repeats it, and keeps each backoff', async (t) => {
  const { store, run, write, wait, clock, until } = await openVirtual(t)
  await write(2)
  const seen: number[] = []
  const handler = ({ offset }: Any) => {
    seen.push(offset)
    if (offset === 2) throw new Error('no')
    return offset === 1 && wait(20_000)
  }
  await run(store.consume('mail', deposits, handler, { key: byOffset, backoffMs: 60_000 }))
  await until(() => seen.length === 2)
  await run(store.consumers.pause('mail'))
  await clock.advance(100)
  await run(store.consumers.resume('mail'))
  const next = await write()
  t.ok((await until(() => seen.includes(next))) < 5_000)
  await run(store.consumers.reached('mail', 1), 1_000)
  t.same(seen, [1, 2, next])
})

t.test(
  'a batch that hangs is split at its last retry, and until then skip blames none of its events',
  async (t) => {
    const { store, run, write, until, info } = await openVirtual(t)
    await write(3)
    const calls: number[][] = []
    const handler = (events: Any[]) =>
      calls.push(events.map(byOffset)) && calls.at(-1)!.includes(2) && never()
    await run(
      store.consume('mail', deposits, handler, {
        batch: 10,
        stallMs: 1_000,
        leaseMs: 200,
        retries: 2,
        onFailure: 'park',
      }),
    )
    await until(async () => (await info()).failure)
    await t.rejects(run(store.consumers.skip('mail', { position: 0 })), { code: 'STORE_CONSUMER_MOVED' })
    await run(store.consumers.reached('mail', 3), 200)
    t.same([calls, (await info()).parked], [[[1, 2, 3], [1], [2], [2], [3]], [2]])
  },
)

for (const closeMs of [500, 1_500])
  t.test(
    `with drainMs, a close after ${closeMs} ms waits for a call that stalls after 1000 ms`,
    async (t) => {
      const { store, run, write, wait, clock } = await openVirtual(t)
      await write()
      const options = { key: byOffset, stallMs: 1_000, drainMs: 20_000 }
      const consumer: Any = await run(store.consume('mail', deposits, () => wait(3_000), options))
      await clock.advance(closeMs)
      await run(consumer.close(), 200)
      t.match(await run(consumer.status()), { position: 1 })
    },
  )

t.test('a handler that has kept the signal of an earlier call loses no event at a close', async (t) => {
  const { store, run, write, until } = await openVirtual(t)
  await write(2)
  let signal: Any
  let calls = 0
  const handler = (_: Any, delivery: Any) => {
    signal ??= delivery.signal
    return ++calls === 2 && new Promise((resolve) => signal.addEventListener('abort', resolve))
  }
  const consumer: Any = await run(store.consume('mail', deposits, handler))
  await until(() => calls === 2)
  await run(consumer.close())
  t.match(await run(consumer.status()), { position: 1 })
})
