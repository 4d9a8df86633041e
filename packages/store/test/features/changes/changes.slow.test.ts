// Virtual time.
import { silentLogger } from '@quorate/base'
import { freeAddress } from '@quorate/base/testing'
import { until } from '@quorate/testkit'
import { frameByteLength, type Transport } from '@quorate/transport'
import { tcp } from '@quorate/transport-tcp'
import t from 'tap'
import { z } from 'zod'
import {
  backupStore,
  command,
  connectStore,
  migration,
  openStore,
  restoreStore,
  sharedOrdering,
  table,
} from '../../../src/index.ts'
import type { Any } from '../../../src/schema/definition/any.ts'
import { forgetting, people } from '../../support/people.ts'
import { placed, reading, served } from '../../support/placed.ts'
import { SharedTable } from '../../support/shared-table.ts'

const keysOf = (rows: readonly { readonly key: unknown }[]): string[] =>
  rows.map(({ key }) => String(key)).toSorted()

t.test('a reset has the chosen rows once, and a delta those that have changed', async (t) => {
  const { store, client } = await served(t, placed)
  for (const worker of ['a', 'ab', 'b']) await store.execute.assign({ worker, count: 2, note: 'x' })
  const next = reading(
    client.changes({
      tables: [
        { table: 'shards', prefix: [7] },
        { table: 'workers.assignments', prefix: ['a', 1] },
        { table: 'workers.assignments', prefix: ['a'] },
        { table: 'stored', prefix: ['b', 0] },
      ],
    }),
  )
  const first = await next()
  t.match(first, { offset: store.offset, reset: true })
  t.same(keysOf(first.rows.workers.assignments), ['a,0', 'a,1'])
  t.same(first.rows.stored, [{ key: ['b', 0], after: { worker: 'b', unit: 0, note: 'x' } }])
  t.same(first.rows.shards, [])

  await store.execute.place({ id: 8, owner: 'other' })
  await store.execute.place({ id: 7, owner: 'ann' })
  await store.execute.assign({ worker: 'a', unit: 1 })
  await store.execute.assign({ worker: 'a', unit: 5, note: 'comes and goes' })
  await store.execute.assign({ worker: 'a', unit: 5 })
  const second = await next()
  t.strictSame(second, {
    offset: store.offset,
    reset: false,
    rows: {
      shards: [{ key: 7, after: { id: 7, owner: 'ann' } }],
      workers: { assignments: [{ key: ['a', 1], after: undefined }] },
      stored: [],
    },
  })
  const owner: string | undefined = second.rows.shards[0]?.after?.owner
  t.equal(owner, 'ann')
})

t.test('with `after`, a node that no client has asked before sends a delta', async (t) => {
  const { store, client } = await served(t, placed)
  await store.execute.assign({ worker: 'a', count: 3, note: 'x' })
  const after = store.offset
  await store.execute.assign({ worker: 'a', unit: 2 })
  t.same(await reading(client.changes({ tables: ['stored'], after }))(), {
    offset: store.offset,
    reset: false,
    rows: { stored: [{ key: ['a', 2], after: undefined }] },
  })
})

t.test('invalid options are refused, by the compiler too', async (t) => {
  const client = connectStore(placed, {
    peers: ['unused:1'],
    transport: { ...tcp(), connect: () => t.fail() as Any },
  })
  const refuses = (changes: AsyncIterable<unknown>, code = 'STORE_QUERY_INVALID') =>
    t.rejects(reading(changes)(), { code })
  // @ts-expect-error
  await refuses(client.changes({ tables: ['assignments'] }), 'STORE_TABLE_UNKNOWN')
  // @ts-expect-error
  await refuses(client.changes({ tables: [{ table: 'stored', prefix: 'a' }] }))
  // @ts-expect-error
  await refuses(client.changes({ tables: [{ table: 'shards', prefix: [1, 2] }] }))
  await refuses(client.changes({ tables: [{ table: 'shards', prefixes: [1] } as Any] }))
  await refuses(client.changes({ tables: [{ table: 'shards', prefix: [NaN] }] }))
  await refuses(client.changes({ tables: [] }))
  await refuses(client.changes({ tables: Array.from({ length: 4_097 }, () => 'shards' as const) }))
  await refuses(client.changes({ tables: ['shards'], after: -1 }))
})

t.test('a signal ends a waiting iteration quietly, and closing the client with STORE_CLOSED', async (t) => {
  const { client } = await served(t, placed)
  const stop = new AbortController()
  const aborted = client.changes({ tables: ['shards'], signal: stop.signal })[Symbol.asyncIterator]()
  const closed = reading(client.changes({ tables: ['shards'] }))
  await Promise.all([aborted.next(), closed()])
  const ending = aborted.next()
  const failing = t.rejects(closed(), { code: 'STORE_CLOSED' })
  stop.abort()
  t.match(await ending, { done: true })
  await client.close()
  await failing
})

t.test('one row costs a client with 1,000 selections under 300 bytes, and other rows nothing', async (t) => {
  const { store, connect } = await served(t, placed)
  let bytes = 0
  const inner = tcp()
  const transport: Transport = {
    listen: (...given) => inner.listen(...given),
    connect: async (...given) => {
      const connection = await inner.connect(...given)
      const request = connection.request.bind(connection)
      const counted = async (frame: Any, options: Any) => {
        const response = await request(frame, options)
        bytes += frameByteLength(frame) + frameByteLength(response)
        return response
      }
      return Object.assign(connection, { request: counted })
    },
  }
  const tables = Array.from(
    { length: 1_000 },
    (_, index) => ({ table: 'stored', prefix: [`w${index}`] }) as const,
  )
  const client = connect(placed, { transport })
  const next = reading(client.changes({ tables }))
  await next()
  await client.view()
  bytes = 0
  const waiting = next()
  for (let round = 0; round < 3; round++)
    await store.execute.assign({ worker: 'x', count: 1_000, note: `${round}` })
  await store.execute.assign({ worker: 'w999', note: 'mine' })
  t.same(keysOf((await waiting).rows.stored), ['w999,0'])
  t.ok(bytes > 0 && bytes < 300, `${bytes} bytes`)
})

t.test('rows that exceed the frame limit, together and alone, arrive as one change', async (t) => {
  const listen = await freeAddress()
  const transport = tcp({ maxFrameBytes: 262_144 })
  const { store, connect } = await served(t, placed, { clientListeners: [{ listen, transport }] })
  await store.execute.assign({ worker: 'a', count: 100, note: 'x'.repeat(4_000) })
  await store.execute.assign({ worker: 'b', note: 'x'.repeat(400_000) })
  const { rows } = await reading(
    connect(placed, { peers: [listen], transport }).changes({ tables: ['stored'] }),
  )()
  t.same(
    rows.stored.map(({ after }) => after),
    [...store.image.stored],
  )
})

t.test('a client waits for an offset that the store has not reached, and warns', async (t) => {
  const { store, connect } = await served(t, placed)
  const codes: unknown[] = []
  const logger = { ...silentLogger, warn: ({ code }: Any) => void codes.push(code) }
  const client = connect(placed, { logger, commandTimeoutMs: 400 })
  const waiting = reading(client.changes({ tables: ['shards'], after: 2 }))()
  await until(() => codes.includes('STORE_NODE_BEHIND'))
  for (const id of [1, 2, 3]) await store.execute.place({ id, owner: 'ann' })
  const { offset, rows } = await waiting
  t.ok(offset >= 2)
  t.ok(keysOf(rows.shards).includes(String(offset)))
})

t.test('a restore is followed by a reset', async (t) => {
  const { path, store, client, open } = await served(t, placed)
  await store.execute.place({ id: 1, owner: 'kept' })
  await backupStore(store, `${path}/backup`)
  await store.execute.place({ id: 2, owner: 'lost' })
  const next = reading(client.changes({ tables: ['shards'] }))
  await next()
  await store.close()
  await (await restoreStore(placed, `${path}/backup`, { path: `${path}/restored` })).close()
  const restored = await open(placed, { path: `${path}/restored` })
  const { offset, reset, rows } = await next()
  t.same([offset >= restored.restoredAt, reset, keysOf(rows.shards)], [true, true, ['1']])
})

t.test('after an erasure, only a client that was following gets the key of the deleted row', async (t) => {
  const { store, client } = await served(t, people, { history: 'permanent' })
  await store.execute.note({ user: 'ann', text: 'secret' })
  await store.execute.describe({ user: 'ann', text: 'secret' })
  const next = reading(client.changes({ tables: ['profiles'] }))
  const { offset: after } = await next()
  await store.execute.forget(...forgetting('ann'))
  t.same((await next()).rows.profiles, [{ key: 'ann', after: undefined }])
  const { reset, rows } = await reading(client.changes({ tables: ['profiles'], after }))()
  t.same([reset, rows.profiles], [true, []])
})

t.test('a node of a shared log serves changes at its `listen` address', async (t) => {
  const log = new SharedTable(() => 0.5)
  const listen = await freeAddress()
  const options = { logger: silentLogger }
  await using writer = await openStore(placed, { ...options, log: sharedOrdering(log.log()) })
  await using _ = await openStore(placed, { ...options, log: sharedOrdering(log.log(), { listen }) })
  await using client = connectStore(placed, { peers: [listen] })
  await writer.execute.place({ id: 1, owner: 'ann' })
  const next = reading(client.changes({ tables: ['shards'] }))
  t.same(keysOf((await next()).rows.shards), ['1'])
  await writer.execute.place({ id: 2, owner: 'bob' })
  t.same(keysOf((await next()).rows.shards), ['2'])
})

t.test('a client decodes rows with its own definition, and fails on those that it cannot read', async (t) => {
  const id = z.int()
  const first = { id, age: z.string() }
  const version = (fields: Any, options: object = {}): Any => {
    const users: Any = table(1, fields, { key: 'id', ...options })
    return { users, put: command({ users }, fields, (tx: Any, row) => tx.users.set(row)) }
  }
  const older = version(first)
  const toNumber = migration(first, (row) => (row.age === '' ? null : { id: row.id, age: Number(row.age) }))
  const migrated = version({ id, age: z.int() }, { migrations: [toNumber] })
  const { store, open, connect } = await served<Any>(t, older)
  const rowsOf = async (definition: Any, name = 'users'): Promise<unknown> => {
    const { rows } = await reading(connect<Any>(definition).changes({ tables: [name] }))()
    return rows[name].map(({ after }: Any) => after)
  }
  await (store as Any).execute.put({ id: 1, age: '7' })
  await (store as Any).execute.put({ id: 2, age: '' })
  const renamed = { people: table(1, { ...first, role: z.string().default('user') }, { key: 'id' }) }
  t.match(await rowsOf(renamed, 'people'), [{ age: '7', role: 'user' }, { id: 2 }])
  t.strictSame(await rowsOf(migrated), [{ id: 1, age: 7 }])
  await t.rejects(rowsOf({ users: table(2, first, { key: 'id' }) }), { code: 'STORE_TABLE_UNKNOWN' })
  await store.close()
  await open(migrated)
  t.strictSame(await rowsOf(migrated), [{ id: 1, age: 7 }])
  await t.rejects(rowsOf(older), { code: 'STORE_RECORD_UNREADABLE' })
})
