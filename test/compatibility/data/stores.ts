import assert from 'node:assert/strict'
import { randomUUID } from 'node:crypto'
import { rmSync } from 'node:fs'
import { join } from 'node:path'
import { joinCluster } from '@quorate/coordination'
import {
  backupStore,
  command,
  event,
  migration,
  openStore,
  restoreStore,
  type StoreOptions,
  table,
  verifyBackup,
} from '@quorate/store'
import { z } from 'zod'
import type { Fixture } from './fixture.ts'

const fields = {
  id: z.string(),
  team: z.enum(['red', 'blue']),
  visits: z.int(),
  score: z.number(),
  balance: z.bigint(),
  isActive: z.boolean().default(true),
  joinedAt: z.date(),
  note: z.string().optional(),
  manager: z.string().nullable(),
  tags: z.array(z.string()),
  position: z.tuple([z.number(), z.number()]),
  limits: z.record(z.string(), z.int()),
  address: z.object({ city: z.string(), zip: z.int().optional() }),
  login: z.discriminatedUnion('kind', [
    z.object({ kind: z.literal('key'), bytes: z.instanceof(Uint8Array) }),
    z.object({ kind: z.literal('none') }),
  ]),
  extra: z.json(),
}
const users = table(1, fields, { key: 'id', index: ['team'] })
const visited = event(2, { id: z.string() }).changes({ users }, (tx, { id }) => {
  tx.users.edit(id).visits += 1
})
const definition = {
  users,
  visited,
  put: command({ users }, fields, (tx, row) => tx.users.set(row)),
  annotate: command({ users }, { id: z.string() }, (tx, { id }) => tx.users.patch(id, { note: 'größer 😀' })),
  remove: command({ users }, { id: z.string() }, (tx, { id }) => tx.users.delete(id)),
  visit: command({ visited }, { id: z.string() }, (tx, input) => tx.visited(input)),
}

function user(n: number): z.input<z.ZodObject<typeof fields>> {
  return {
    id: `user-${n}`,
    team: n % 2 ? 'red' : 'blue',
    visits: (-100) ** n,
    score: n / 3,
    balance: 2n ** 60n + BigInt(n),
    ...(n % 2 ? { isActive: false } : {}),
    joinedAt: new Date(1_700_000_000_123 + n),
    manager: n % 2 ? null : 'user-0',
    tags: ['a', ''].slice(n % 3),
    position: [n, -0.5],
    limits: { daily: n },
    address: n % 2 ? { city: 'Köln' } : { city: 'Oslo', zip: 150 },
    login: n % 2 ? { kind: 'none' } : { kind: 'key', bytes: Uint8Array.of(0, n, 255) },
    extra: { nested: [n, null, { deep: true }] },
  }
}

/** Writes every kind of record, both before and after a snapshot. */
export async function writeStore(options: StoreOptions) {
  await using store = await openStore(definition, options)
  for (const first of [0, 4]) {
    for (let n = first; n < first + 4; n++) await store.execute.put(user(n))
    await store.execute.annotate({ id: `user-${first}` })
    await store.execute.visit({ id: `user-${first + 1}` })
    await store.execute.remove({ id: `user-${first + 2}` })
    if (first === 0) await store.snapshot()
  }
}

export async function readStore(options: StoreOptions) {
  await using store = await openStore(definition, options)
  await store.barrier()
  const rows = [...store.image.users.by('team')]
  await store.execute.put(user(2))
  assert.equal(store.image.users.size, rows.length + 1)
  return rows
}

export const store: Fixture = { write: (path) => writeStore({ path }), read: (path) => readStore({ path }) }

export const backup: Fixture = {
  async write(path) {
    const source = { path: join(path, 'source') }
    await writeStore(source)
    {
      await using opened = await openStore(definition, source)
      await backupStore(opened, join(path, 'store.backup'))
    }
    // A restored store has records of its own: the jump of its offset.
    await (
      await restoreStore(definition, join(path, 'store.backup'), { path: join(path, 'restored') })
    ).close()
    rmSync(source.path, { recursive: true })
  },
  async read(path) {
    const [file, target] = [join(path, 'store.backup'), { path: join(path, 'target') }]
    const { offset, createdAtMs, bytes, checksum } = await verifyBackup(file, { definition })
    await (await restoreStore(definition, file, target)).close()
    const restored = await readStore({ path: join(path, 'restored') })
    return { offset, createdAtMs, bytes, checksum, rows: await readStore(target), restored }
  },
}

const peopleV1 = { id: z.string(), name: z.string(), age: z.string(), fax: z.string().optional() }
const peopleV2 = { id: z.string(), fullName: z.string(), age: z.int(), token: z.uuid() }
const unmigrated = table(1, peopleV1, { key: 'id' })
// The token is random, so a release that ran the migration again would read other rows.
const migrations = [
  migration(peopleV1, ({ id, name, age }) => ({ id, fullName: name, age: Number(age), token: randomUUID() })),
]
const people = table(1, peopleV2, { key: 'id', migrations })
const migratedDefinition = { people, put: command({ people }, peopleV2, (tx, row) => tx.people.set(row)) }
const person = (id: string) => ({ id, fullName: 'New', age: 1, token: randomUUID() })

/** A snapshot and records in the old layout, the migration, and a record in the new layout. */
export const migrated: Fixture = {
  async write(path) {
    {
      const put = command({ people: unmigrated }, peopleV1, (tx, row) => tx.people.set(row))
      await using old = await openStore({ people: unmigrated, put }, { path })
      await old.execute.put({ id: 'ann', name: 'Ann', age: '41', fax: '030 1234' })
      await old.snapshot()
      await old.execute.put({ id: 'bob', name: 'Bob', age: '7' })
    }
    await using current = await openStore(migratedDefinition, { path })
    await current.execute.put(person('cyd'))
  },
  async read(path) {
    await using opened = await openStore(migratedDefinition, { path })
    await opened.barrier()
    const rows = ['ann', 'bob', 'cyd'].map((id) => opened.image.people.get(id))
    await opened.execute.put(person('dan'))
    assert.equal(opened.image.people.size, 4)
    return rows
  },
}

export const coordination: Fixture = {
  async write(path) {
    await using cluster = await joinCluster({ path })
    await cluster.config.set('limits/daily', { requests: 100, regions: ['eu', 'us'] })
    await cluster.count('invoices', 41)
    await cluster.claimRun('report', 1_700_000_000_000)
    await cluster.lock('report', ({ token }) => cluster.config.set('token', token))
  },
  async read(path) {
    await using cluster = await joinCluster({ path })
    const oldToken = Number(cluster.config.get('token')?.value)
    return {
      setting: cluster.config.get('limits/daily'),
      count: await cluster.count('invoices'),
      isClaimedAgain: await cluster.claimRun('report', 1_700_000_000_000),
      isTokenHigher: await cluster.lock('report', async ({ token }) => token > oldToken),
    }
  },
}
