import { cpSync } from 'node:fs'
import { join } from 'node:path'
import { systemClock } from '@quorate/base'
import t from 'tap'
import { openStore, restoreStore } from '../../../src/index.ts'
import { ledger } from '../../support/ledger.ts'

// The first event was imported, the second has metadata and a key, and a snapshot follows it.
const fixtures = join(import.meta.dirname, '../../fixtures/history-2')
const timeMs = 1_800_000_000_000
const clock = { ...systemClock, wallTime: () => timeMs }

const openers = {
  'a directory': (path: string) => {
    cpSync(`${fixtures}/store`, path, { recursive: true })
    return openStore(ledger, { path, clock })
  },
  'a backup': (path: string) => restoreStore(ledger, `${fixtures}/sample.backup`, { path, clock }),
}

for (const [name, open] of Object.entries(openers)) {
  t.test(`${name} of version 2 keeps its events, metadata and keys`, async (t) => {
    await using store = await open(t.testdir())
    const common = { timeMs, tags: ['account:ann'], metadata: {} }
    t.strictSame(await Array.fromAsync(store.events()), [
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
    t.equal(store.image.limits.get('ann')?.cents, 9)
  })
}
