// Virtual time.
import { hash } from 'node:crypto'
import { systemClock } from '@quorate/base'
import t, { type Test } from 'tap'
import { z } from 'zod'
import {
  advanceStore,
  backupStore,
  command,
  event,
  moveStore,
  openStore,
  restoreStore,
} from '../../../src/index.ts'
import { firstResult, hashesOf, receiptsOf } from '../../../src/node/leader/receipts.ts'
import type { Any } from '../../../src/schema/definition/any.ts'
import { ledger } from '../../support/ledger.ts'
import { captureWarnings } from '../../support/warnings.ts'

const permanent = { history: 'permanent' } as const
const mismatch = { code: 'STORE_IDEMPOTENCY_MISMATCH' }

const counts = z.record(z.string(), z.int())
const trimmed = z.object({ a: z.string().transform((text) => text.trim()), b: z.int() })
/** A schema, an input, an equal one in another order, and a different one. */
const inputs: Record<string, [z.ZodType, unknown, unknown, unknown]> = {
  record: [counts, { a: 1, b: 2 }, { b: 2, a: 1 }, { a: 2, b: 1 }],
  json: [
    z.json(),
    [{ c: { a: 1, b: 2 }, d: [1, 2] }],
    [{ d: [1, 2], c: { b: 2, a: 1 } }],
    [{ c: { a: 1, b: 2 }, d: [2, 1] }],
  ],
  set: [z.set(counts), new Set([{ a: 1, b: 2 }, {}]), new Set([{}, { b: 2, a: 1 }]), new Set([{}])],
  map: [
    z.map(z.int(), z.int()),
    new Map([
      [1, 2],
      [3, 4],
    ]),
    new Map([
      [3, 4],
      [1, 2],
    ]),
    new Map([
      [1, 4],
      [3, 2],
    ]),
  ],
  transform: [trimmed, { a: ' x', b: 1 }, { b: 1, a: ' x' }, { b: 2, a: ' x' }],
  loose: [z.looseObject({ a: z.int() }), { a: 1, y: 2, z: 3 }, { z: 3, a: 1, y: 2 }, { a: 1, y: 3, z: 2 }],
  large: [z.json(), { a: 'x'.repeat(70_000), b: 1 }, { b: 1, a: 'x'.repeat(70_000) }, { b: 1 }],
}

for (const [name, [schema, one, other, different]] of Object.entries(inputs))
  t.test(`a retry with an equal ${name} in another order returns the first result`, async (t) => {
    const Called = event(1, {})
    const call = command({ Called }, { given: schema }, (tx, _, at) => (tx.Called({}), at.offset))
    await using store = await openStore({ Called, call }, { path: t.testdir(), ...permanent })
    for (const [idempotencyKey, [given, again]] of Object.entries([
      [one, other],
      [other, one],
    ])) {
      const result = await store.execute.call({ given }, { idempotencyKey })
      t.equal(await store.execute.call({ given: again }, { idempotencyKey }), result)
      await t.rejects(store.execute.call({ given: different }, { idempotencyKey }), mismatch)
    }
  })

t.test('receipts keep the hashes of release 0.4', async (t) => {
  const sha = (data: string | Uint8Array) => hash('sha256', data, 'buffer').subarray(0, 16)
  // [{ b: 2, a: 1 }]
  const sent = Buffer.from('9182a16202a16101', 'hex')
  const old = { key: sha('[null,"call","k"]'), input: sha(sent), answer: Buffer.of(7) }
  const hashes = hashesOf([null], 'call', 'k', sent)
  t.same(receiptsOf(hashes, old.answer)[0], old)
  const index = {
    receipt: (key: Uint8Array) => (old.key.equals(key) ? { ...old, timeMs: 0, offset: 1 } : undefined),
  }
  t.same(firstResult(index, hashes, 0), old.answer)
})

const yearMs = 365 * 86_400_000

function skewed(t: Test) {
  const [path, warnings] = [t.testdir(), captureWarnings(t)]
  const clock = { ...systemClock, skewMs: 0, wallTime: () => Date.now() + clock.skewMs }
  const options = { path: `${path}/store`, clock, ...permanent }
  return { path, clock, options, codes: () => warnings.map(({ code }) => code) }
}
const deposit = (store: Any, idempotencyKey: string): Promise<number> =>
  store.execute.deposit({ account: 'ann', cents: 1 }, { idempotencyKey })
/** The times of the events, in years from now. */
const years = async (store: Any) =>
  (await Array.fromAsync<Any>(store.events())).map(
    ({ timeMs }) => Math.round((timeMs - Date.now()) / yearMs) + 0,
  )

for (const restarts of [false, true])
  t.test(
    `a clock that was ahead does no lasting harm${restarts ? ', also after a restart' : ''}`,
    async (t) => {
      const { clock, options, codes } = skewed(t)
      let store = await openStore(ledger, options)
      await deposit(store, 'before')
      clock.skewMs = yearMs
      await deposit(store, 'during')
      clock.skewMs = 0
      if (restarts) store = await store.close().then(() => openStore(ledger, options))
      t.same(
        [await deposit(store, 'before'), await deposit(store, 'during'), await deposit(store, 'after')],
        [1, 2, 3],
      )
      t.same(await years(store), [0, 1, 0])
      t.same(codes(), ['STORE_CLOCK_SKEW', 'STORE_CLOCK_SKEW'])
      await store.close()
    },
  )

t.test('a clock that is behind does not take the time back', async (t) => {
  const { clock, options, codes } = skewed(t)
  await using store = await openStore(ledger, options)
  await deposit(store, 'before')
  clock.skewMs = -yearMs
  for (const key of ['during', 'also']) await deposit(store, key)
  clock.skewMs = 0
  t.equal(await deposit(store, 'during'), 2)
  t.same(await years(store), [0, 0, 0])
  t.same(codes(), ['STORE_CLOCK_SKEW'])
})

t.test('a restore and advanceStore correct a time that is ahead, and keep the keys', async (t) => {
  const { path, clock, options } = skewed(t)
  {
    await using store = await openStore(ledger, options)
    await deposit(store, 'before')
    clock.skewMs = yearMs
    await deposit(store, 'during')
    clock.skewMs = 0
    await store.snapshot()
    await backupStore(store, `${path}/backup`)
  }
  await advanceStore(ledger, options)
  await using advanced = await openStore(ledger, options)
  await using restored = await restoreStore(ledger, `${path}/backup`, {
    ...options,
    path: `${path}/restored`,
  })
  for (const store of [advanced, restored]) {
    t.equal(await deposit(store, 'before'), 1)
    await deposit(store, 'after')
    t.same(await years(store), [0, 1, 0])
  }
})

t.test('a move corrects a time that is ahead, and keeps the keys', async (t) => {
  const { path, clock, options } = skewed(t)
  await using store = await openStore(ledger, options)
  await deposit(store, 'before')
  clock.skewMs = yearMs
  await deposit(store, 'during')
  clock.skewMs = 0
  await using moved = await moveStore(store, { ...options, path: `${path}/moved` })
  t.equal(await deposit(moved, 'before'), 1)
  await deposit(moved, 'after')
  t.same(await years(moved), [0, 1, 0])
})
