// Virtual time.
// Own process: it checks process warnings.
import { on } from 'node:events'
import { renameSync } from 'node:fs'
import { freeAddress } from '@quorate/base/testing'
import { until } from '@quorate/testkit'
import t from 'tap'
import { openStore } from '../../src/index.ts'
import { people } from '../support/people.ts'

t.test('a store on Raft reports failing snapshots until one succeeds', async (t) => {
  const path = t.testdir()
  const raft = { snapshotIntervalBytes: 10_000 }
  await using store = await openStore(people, { path, id: 1, peers: { 1: await freeAddress() }, raft })
  const problems = async () =>
    (await store.status()).problems.filter(({ details }) => details['task'] === 'snapshot')
  const warnings = on(process, 'warning')
  renameSync(`${path}/snapshots`, `${path}/away`)
  await store.execute.describe({ user: 'ann', text: 'x'.repeat(20_000) })
  for await (const [{ code, message }] of warnings) {
    if (code !== 'STORE_MAINTENANCE_FAILED') continue
    t.match(message, /cannot save a snapshot.*ENOENT/)
    break
  }
  t.match(await problems(), [{ code: 'STORE_MAINTENANCE_FAILED' }])
  renameSync(`${path}/away`, `${path}/snapshots`)
  await store.snapshot()
  await until(async () => (await problems()).length === 0)
})
