import assert from 'node:assert/strict'
import { openStore } from '@quorate/store'
import { until } from '@quorate/testkit'
import type { Fixture } from './fixture.ts'
import { observed, onDay } from './observed.ts'
import { shop } from './shop.ts'

const query = { types: ['Posted'] } as const

/** A consumer that has parked one event before a snapshot and one after it, and has yet to handle the last. */
export const consumers: Fixture = {
  async write(path) {
    using seen = observed('STORE_EVENT_PARKED')
    await using store = await openStore(shop, { path, ...onDay(0), ...seen.options })
    const consumer = await store.consume(
      'billing',
      query,
      async ({ data }, { execute }) => {
        if (data.text === 'fails') throw new Error('the handler fails')
        await execute.pay({ user: data.user, cents: 1 })
      },
      { onFailure: 'park', retries: 0 },
    )
    for (const user of ['ann', 'bob']) {
      for (const text of ['fails', 'succeeds']) await store.execute.post({ user, text })
      await until(
        async () => (await Array.fromAsync(store.events({ types: ['Paid'], tags: [`user:${user}`] }))).length,
      )
      if (user === 'ann') await store.snapshot()
    }
    await consumer.close()
    await store.execute.post({ user: 'cyd', text: 'waits' })
  },
  async read(path) {
    // Release 0.5 has recorded no query.
    using seen = observed('STORE_CONSUMER_QUERY_CHANGED')
    await using store = await openStore(shop, { path, ...onDay(1), ...seen.options })
    const handled: unknown[] = []
    const consume = () =>
      store.consume('billing', query, ({ offset, data }) => handled.push({ offset, data }))
    const first = await consume()
    await until(() => handled.length > 0)
    const { parked } = await first.status()
    assert.equal(parked.length, 2)
    await first.replay()
    // A running holder looks for replays only when it renews its lease.
    await first.close()
    await using consumer = await consume()
    await until(async () => (await consumer.status()).parked.length === 0)
    await store.execute.post({ user: 'dan', text: 'new' })
    await until(() => handled.length >= 4)
    return { parked, handled: handled.slice(0, -1) }
  },
}
