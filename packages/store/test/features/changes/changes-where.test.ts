// Virtual time.
import t from 'tap'
import { z } from 'zod'
import { command, migration, table } from '../../../src/index.ts'
import type { Any } from '../../../src/schema/definition/any.ts'
import { reading, served } from '../../support/placed.ts'

const fields = { id: z.int(), owner: z.string(), zone: z.string() }
const shards = table(1, fields, { key: 'id', index: ['owner'] })
const stored = table(2, fields, { key: 'id', index: ['owner'], storage: 'disk' })
const place = command(
  { shards, stored },
  { id: z.int(), owner: z.string().optional() },
  (tx, { id, owner }) => {
    for (const rows of [tx.shards, tx.stored])
      if (owner === undefined) rows.delete(id)
      else rows.set({ id, owner, zone: 'eu' })
  },
)
const definition = { shards, stored, place }

for (const name of ['shards', 'stored'] as const)
  t.test(
    `where follows the rows of ${name} that have a value, and shows no key of another row`,
    async (t) => {
      const { store, client } = await served(t, definition)
      const move = async (id: number, ...owners: (string | undefined)[]): Promise<void> => {
        for (const owner of owners) await store.execute.place({ id, owner })
      }
      const follow = (after?: number) => {
        const tables = ['ann', 'bob', 'ann'].map((owner) => ({ table: name, where: { owner } }))
        const next = reading(client.changes({ tables, after }))
        return async () => {
          const { reset, rows } = await next()
          return { reset, rows: rows[name].map(({ key, after: row }) => `${key} ${row?.owner}`).toSorted() }
        }
      }
      for (const [id, owner] of ['ann', 'ann', 'bob', 'anna', 'cleo', 'cleo', 'cleo'].entries())
        await move(id, owner)
      const next = follow()
      t.same(await next(), { reset: true, rows: ['0 ann', '1 ann', '2 bob'] })

      const { offset } = store
      await move(0, 'cleo', 'dan')
      await move(1, undefined)
      await move(2, 'ann')
      await move(3, undefined)
      await move(4, 'dan', 'bob')
      await move(5, 'ann', 'cleo')
      await move(6, 'dan')
      await move(7, 'ann')
      const delta = { reset: false, rows: ['0 undefined', '1 undefined', '2 ann', '4 bob', '7 ann'] }
      t.same(await next(), delta)
      t.same(await follow(offset)(), delta, 'also after a reconnect')
    },
  )

t.test('rowNeeds gets a where with an empty prefix', async (t) => {
  const reads: object[] = []
  const rowNeeds = (read: object) => void reads.push(read)
  const authorization = { isAllowed: () => true, commandNeeds: () => [], rowNeeds }
  const { client } = await served(t, definition, { authorization })
  const next = reading(client.changes({ tables: [{ table: 'shards', where: { owner: 'ann' } }] }))
  await t.rejects(next(), { code: 'STORE_NOT_AUTHORIZED' })
  t.strictSame(reads, [{ principal: 'User:ANONYMOUS', table: 'shards', prefix: [], where: { owner: 'ann' } }])
})

t.test('a where that an index cannot serve is refused', async (t) => {
  const { client } = await served(t, definition)
  const ann = { table: 'shards', where: { owner: 'ann' } }
  const wheres = [{}, null, 'a', { zone: 'eu' }, { owner: 1 }, { owner: 'ann', zone: 'eu' }]
  const invalid = [...wheres.map((where) => [{ ...ann, where }]), [{ ...ann, prefix: [1] }], [ann, 'shards']]
  for (const tables of invalid)
    await t.rejects(reading(client.changes({ tables: tables as never }))(), { code: 'STORE_QUERY_INVALID' })
})

for (const storage of [{}, { storage: 'disk' }] as const)
  t.test(`where continues with a reset after a migration, with ${JSON.stringify(storage)}`, async (t) => {
    const version = (migrations: Any[]): Any => {
      const rows = table(1, fields, { key: 'id', index: ['owner'], migrations, ...storage })
      return { rows, put: command({ rows }, fields, (tx, row) => tx.rows.set(row)) }
    }
    const newer = version([migration(fields, (row) => (row.id === 0 ? { ...row, owner: 'bob' } : row))])
    const { store, open, connect }: Any = await served(t, version([]))
    for (const id of [0, 1]) await store.execute.put({ id, owner: 'ann', zone: 'eu' })
    const { offset: after } = store
    await store.close()
    const upgraded = await open(newer)
    const next = reading(
      connect(newer).changes({ tables: [{ table: 'rows', where: { owner: 'ann' } }], after }),
    )
    t.match(await next(), { reset: true, rows: { rows: { length: 1, 0: { key: 1 } } } })
    await upgraded.execute.put({ id: 1, owner: 'bob', zone: 'eu' })
    t.has(await next(), { reset: false, rows: { rows: [{ key: 1, after: undefined }] } })
  })
