// Virtual time.
import assert from 'node:assert/strict'
import t from 'tap'
import { z } from 'zod'
import { command, connectStore, openStore, refuse, table } from '../../../src/index.ts'
import { ByteReader } from '../../../src/schema/bytes/byte-reader.ts'
import { readPlain } from '../../../src/schema/codecs/plain-value.ts'
import { decodeResult, encodeResult } from '../../../src/state-machine/commands/result.ts'
import { threePlaces } from '../../programs/everywhere.ts'

const fields = {
  id: z.int(),
  md5: z.instanceof(Buffer),
  bytes: z.instanceof(Uint8Array),
  roles: z.set(z.string()).optional(),
  byDay: z.map(z.date(), z.set(z.bigint())).optional(),
  untyped: z.unknown().optional(),
}
const users = table(1, fields, { key: 'id' })
const definition = {
  users,
  put: command({ users }, fields, (tx, row) => (tx.users.set(row), tx.users.get(row.id))),
  get: command({ users }, { id: z.int() }, (tx, { id }) => [{ row: tx.users.get(id) }]),
  deny: command({ users }, { id: z.int() }, (tx, { id }) => refuse('denied', { row: tx.users.get(id) })),
}
const plain = { id: 1, md5: Buffer.from('cafe', 'hex'), bytes: Uint8Array.of(1) }
const rows = [
  plain,
  { ...plain, roles: new Set(['admin']), byDay: new Map([[new Date(0), new Set([2n ** 70n])]]) },
  { ...plain, untyped: Array.from({ length: 60 }).reduce((inner) => [inner], -0) },
]

t.test('a result and a refusal hold whatever a table can, with the same types on every caller', async (t) => {
  const { path, peers } = await threePlaces(t)
  const open = (id: number) => openStore(definition, { path: `${path}/${id}`, id, peers })
  const nodes = await Promise.all([1, 2, 3].map(open))
  t.teardown(() => Promise.all(nodes.map((node) => node.close())))
  await using client = connectStore(definition, { peers })
  for (const caller of [...nodes, client]) {
    for (const row of rows) {
      assert.deepEqual(await caller.execute.put(row), row)
      assert.deepEqual(await caller.execute.get({ id: 1 }), [{ row }])
      assert.deepEqual((await caller.attempt.deny({ id: 1 })).details, { row })
    }
  }
  t.equal((await client.execute.put(plain))?.md5.toString('hex'), 'cafe')
})

t.test('results keep their bytes, and earlier releases read those with a Buffer', async (t) => {
  const fixtures = [
    [[Uint8Array.of(1), Buffer.of(2)], '9192c40101c401029101'],
    [new Set([1]), 'c705519200920101'],
  ] as const
  for (const [result, hex] of fixtures) {
    t.equal(Buffer.from(encodeResult(result)).toString('hex'), hex)
    assert.deepEqual(decodeResult(Buffer.from(hex, 'hex')), result)
  }
  t.strictSame(readPlain(new ByteReader().reset(encodeResult(Buffer.of(2)))), [Uint8Array.of(2)])
})
