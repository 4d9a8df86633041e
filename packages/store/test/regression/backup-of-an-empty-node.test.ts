// Virtual time.
import { existsSync } from 'node:fs'
import { silentLogger } from '@quorate/base'
import t from 'tap'
import { backupStore, exportStore, openStore } from '../../src/index.ts'
import { threePlaces } from '../programs/everywhere.ts'
import { people } from '../support/people.ts'

const stale = { allowStale: true }

for (const start of ['join', 'bootstrap'] as const)
  t.test(`an empty node that waits to ${start} refuses a backup and an export`, async (t) => {
    const { path, peers } = await threePlaces(t)
    await using store = await openStore(people, {
      path: `${path}/1`,
      id: 1,
      peers,
      start,
      logger: silentLogger,
    })
    await t.rejects(backupStore(store, `${path}/backup`, stale), { code: 'STORE_NODE_EMPTY' })
    await t.rejects(exportStore(store, `${path}/rows`, stale), { code: 'STORE_NODE_EMPTY' })
    t.notOk(existsSync(`${path}/backup`))
  })

t.test('a store to which nothing was written gives a backup', async (t) => {
  const path = t.testdir()
  await using store = await openStore(people, { path: `${path}/store` })
  t.match(await backupStore(store, `${path}/backup`, stale), { offset: 0 })
})
