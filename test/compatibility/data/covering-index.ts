import assert from 'node:assert/strict'
import { command, openStore, table } from '@quorate/store'
import { z } from 'zod'
import type { Fixture } from './fixture.ts'
import { observed, onDay } from './observed.ts'

const fields = { id: z.int(), name: z.string(), size: z.int() }
const files = table(1, fields, { key: 'id', index: ['size', 'name'], covering: ['size'], storage: 'disk' })
const catalog = {
  files,
  put: command({ files }, fields, (tx, row) => tx.files.set(row)),
  remove: command({ files }, { id: z.int() }, (tx, { id }) => tx.files.delete(id)),
}

/** With another table, the store can resume the files only through the `layout` of their checkpoint. */
const extended = { ...catalog, users: table(2, { id: z.int() }, { key: 'id', storage: 'disk' }) }

const row = (id: number, name = `größer 😀 ${id}`) => ({ id, name, size: (id * 7) % 5 })

/** A disk table with a covering index and a plain one. A second commit of the files has changed one row and deleted another. */
export const coveringIndex: Fixture = {
  async write(path) {
    using seen = observed()
    const options = { path, ...onDay(0), ...seen.options }
    {
      await using store = await openStore(catalog, options)
      for (let id = 1; id <= 8; id++) await store.execute.put(row(id))
    }
    await using store = await openStore(catalog, options)
    await store.execute.put(row(1, 'renamed'))
    await store.execute.remove({ id: 2 })
  },
  async read(path) {
    using seen = observed()
    await using store = await openStore(extended, { path, ...onDay(1), ...seen.options })
    await store.barrier()
    assert.ok(
      !seen.valuesOf('store_folded_records').some(Boolean),
      'the store resumes from its recorded files',
    )
    const bySize = () => [...store.image.files.by('size').range({ from: 1 })]
    const before = bySize()
    await store.execute.put(row(3, 'renamed'))
    return { before, after: bySize(), byName: [...store.image.files.where({ name: 'renamed' })] }
  },
}
