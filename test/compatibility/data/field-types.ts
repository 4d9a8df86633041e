import { join } from 'node:path'
import { backupStore, command, event, openStore, restoreStore, type Store, table } from '@quorate/store'
import { z } from 'zod'
import type { Fixture } from './fixture.ts'
import { observed, onDay } from './observed.ts'

const fields = { id: z.string().toLowerCase(), limits: z.record(z.enum(['read', 'write']), z.int()) }
const quotas = table(1, fields, { key: 'id' })
const granted = event(2, fields)
const grant = command({ quotas, granted }, fields, (tx, input) => {
  tx.quotas.set(input)
  tx.granted(input)
})
const definition = { quotas, granted, grant }

async function contentsOf(store: Store<typeof definition>): Promise<unknown> {
  await store.execute.grant({ id: 'NEW', limits: { read: 3, write: 4 } })
  return {
    rows: [...store.image.quotas],
    events: await Array.fromAsync(store.events({}), ({ data }) => data),
  }
}

/** A directory and a backup that record the types of a key in lower case and of a record of an enum: under `field-types-1` in release 0.13, and `types-1` later. */
export const fieldTypes: Fixture = {
  async write(path) {
    await using store = await openStore(definition, { path: join(path, 'store'), ...onDay(0) })
    await store.execute.grant({ id: 'Zoë', limits: { read: 1, write: 2 } })
    await backupStore(store, join(path, 'store.backup'))
  },
  async read(path) {
    using seen = observed()
    const options = { ...onDay(1), ...seen.options }
    await using store = await openStore(definition, { path: join(path, 'store'), ...options })
    await using restored = await restoreStore(definition, join(path, 'store.backup'), {
      path: join(path, 'restored'),
      ...options,
    })
    return { opened: await contentsOf(store), restored: await contentsOf(restored) }
  },
}
