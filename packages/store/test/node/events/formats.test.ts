// Virtual time.
import { cpSync } from 'node:fs'
import { join } from 'node:path'
import { systemClock } from '@quorate/base'
import t from 'tap'
import { openStore, restoreStore } from '../../../src/index.ts'
import { ledger } from '../../support/ledger.ts'

// The first event was imported, the second has metadata and a key, and a snapshot follows it. Version 3 is that
// history after its conversion, another snapshot and an event of bob.
const fixtures = join(import.meta.dirname, '../../fixtures/history')
const timeMs = 1_800_000_000_000
const clock = { ...systemClock, wallTime: () => timeMs }

const openers = {
  'a directory': (path: string, version: number) => {
    cpSync(`${fixtures}-${version}/store`, path, { recursive: true })
    return openStore(ledger, { path, clock })
  },
  'a backup': (path: string, version: number) =>
    restoreStore(ledger, `${fixtures}-${version}/sample.backup`, { path, clock }),
}

for (const [name, open, version] of [2, 3].flatMap((version) =>
  Object.entries(openers).map(([kind, opener]) => [kind, opener, version] as const),
)) {
  t.test(`${name} of version ${version} keeps its events, metadata and keys`, async (t) => {
    await using store = await open(t.testdir(), version)
    const common = { timeMs, tags: ['account:ann'], metadata: {} }
    t.strictSame(await Array.fromAsync(store.events({ tags: common.tags })), [
      { ...common, offset: 1, type: 'Deposited', data: { account: 'ann', cents: 1 } },
      {
        ...common,
        offset: 2,
        type: 'Deposited',
        data: { account: 'ann', cents: 2 },
        metadata: { by: 'bob' },
      },
      { ...common, offset: 4, type: 'Withdrawn', data: { account: 'ann', cents: 3 } },
    ])
    t.equal(await store.execute.deposit({ account: 'ann', cents: 2 }, { idempotencyKey: 'k' }), 2)
    t.match(await Array.fromAsync(store.events({ tags: ['account:bob'] })), { length: version - 2 })
    t.equal(store.image.limits.get('ann')?.cents, 9)
  })
}
