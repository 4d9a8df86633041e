// Virtual time.
import { PassThrough, Readable } from 'node:stream'
import { buffer } from 'node:stream/consumers'
import { until } from '@quorate/testkit'
import t from 'tap'
import { z } from 'zod'
import { backupStore, command, migration, restoreStore, table, verifyBackup } from '../../src/index.ts'
import type { Any } from '../../src/schema/definition/any.ts'
import { threeNodes } from '../support/three-nodes.ts'
import { inMemory, version } from '../support/versions.ts'
import { captureWarnings } from '../support/warnings.ts'
import { inside } from '../support/inside.ts'

async function backupOf(store: Any): Promise<() => Readable> {
  const stream = new PassThrough()
  const [bytes] = await Promise.all([buffer(stream), backupStore(store, stream)])
  return () => Readable.from([bytes])
}

t.test(
  'a backup from an upgraded node restores with either definition until the migration begins',
  async (t) => {
    const previous = version({ age: z.string() })
    const migrations = [migration(previous.r.fields, ({ id, age }: Any) => ({ id, age: Number(age) }))]
    const added = table(2, { id: z.int() }, { key: 'id' })
    const add = command({ added }, {}, (tx) => tx.added.set({ id: 1 }))
    const next = { ...version({ age: z.int() }, { migrations }), added, add }
    const cluster = await threeNodes(t)
    await cluster.openAll(previous)
    await cluster.node(3).execute.put({ rows: [{ id: 'ann', age: '41' }] })
    const one = await cluster.upgrade(1, next)
    const asFollower = await backupOf(one)
    await one.members.transferLeadership(1)
    await one.execute.add()
    for (const backup of [asFollower, await backupOf(one)]) {
      await verifyBackup(backup(), { definition: previous })
      for (const [definition, age] of [
        [previous, '41'],
        [next, 41],
      ] as Any) {
        await using restored: Any = await restoreStore(definition, backup(), await inMemory()())
        t.strictSame([...restored.image.r], [{ id: 'ann', age }])
      }
    }
  },
)

const tightened = {
  'a unique index': version({ email: z.string() }, { unique: ['email'] }),
  'a rule': version({ email: z.string().refine((email) => email !== 'x') }),
}
for (const [name, next] of Object.entries(tightened)) {
  t.test(
    `${name} that the old leader broke is reported, locks no node out, and is recorded after a repair`,
    async (t) => {
      const cluster = await threeNodes(t)
      await cluster.openAll(version({ email: z.string() }))
      await cluster.node(3).execute.put({ rows: [{ id: 'a', email: 'a' }] })
      for (const id of [1, 2]) await cluster.upgrade(id, next)
      await cluster.node(3).members.transferLeadership(3)
      await cluster.node(3).execute.put({
        rows: [
          { id: 'a', email: 'x' },
          { id: 'b', email: 'x' },
        ],
      })
      await cluster.node(3).members.transferLeadership(1)
      await cluster.node(3).close()
      await cluster.node(1).execute.put({ rows: [{ id: 'c', email: 'c' }] })
      t.match(
        cluster.logged.find(({ id }) => id === 1),
        { code: 'STORE_RULE_VIOLATED', message: /in row "[ab]"/ },
      )

      for (const id of [3, 2]) {
        await cluster.upgrade(id, next)
        t.ok(
          cluster.logged.some((entry) => entry.id === id && entry.code === 'STORE_RULE_VIOLATED'),
          `node ${id}`,
        )
      }
      const warnings = captureWarnings(t)
      const restored = await restoreStore(next, (await backupOf(cluster.node(1)))(), await inMemory()())
      await restored.close()
      t.match(warnings, [{ code: 'STORE_RULE_VIOLATED' }], 'a restore')

      const one = cluster.node(1)
      await until(async () => {
        await one.execute.put({
          rows: [
            { id: 'a', email: 'a' },
            { id: 'b', email: 'b' },
          ],
        })
        return !inside(one)
          .replicated()
          .memberSchemas.get(2 ** 32)
          .includes('unverified')
      })
      cluster.logged.length = 0
      await cluster.upgrade(3, next)
      t.notMatch(JSON.stringify(cluster.logged), /STORE_RULE_VIOLATED/)
    },
  )
}

t.test('with `down`, every node accepts writes at every stage of a rolling upgrade', async (t) => {
  const definitionOf = (age: Any, migrations: Any = []): Any => {
    const r: Any = table(1, { id: z.int(), age }, { key: 'id', migrations })
    const put = command({ r }, { id: z.int() }, (tx: Any, { id }) =>
      tx.r.set({ id, age: migrations[0] ? id : `${id}` }),
    )
    return { r, put }
  }
  const previous = definitionOf(z.string())
  const next = definitionOf(z.int(), [
    migration(
      previous.r.fields,
      (row: Any) => ({ ...row, age: Number(row.age) }),
      (row) => ({ ...row, age: `${row.age}` }),
    ),
  ])
  const cluster = await threeNodes(t)
  let count = 0
  const writeThroughAll = async (): Promise<void> => {
    for (const id of [1, 2, 3]) await cluster.node(id).execute.put({ id: count++ })
  }
  await cluster.openAll(previous)
  await cluster.upgrade(1, next)
  await writeThroughAll()
  await cluster.node(1).members.transferLeadership(1)
  await writeThroughAll()
  await cluster.upgrade(1, previous)
  await cluster.node(1).barrier()
  t.same(
    cluster.node(1).image.r.last(),
    { id: 5, age: '5' },
    'a rollback reads what the upgraded leader wrote',
  )
  for (const id of [1, 2, 3]) {
    await cluster.upgrade(id, next)
    await writeThroughAll()
  }
  for (const id of [1, 2, 3]) {
    const node = cluster.node(id)
    await until(() => !inside(node).engine.migrations.arePending(inside(node).replicated().state))
    await node.barrier()
    t.strictSame(
      [...node.image.r],
      Array.from({ length: count }, (_, i) => ({ id: i, age: i })),
    )
  }
})

t.test(
  'an upgraded node reports a row that its migration fails on, before the others are upgraded',
  async (t) => {
    const previous = version({ age: z.string() })
    const migrations = [migration(previous.r.fields, ({ id, age }: Any) => ({ id, age: Number(age) }))]
    const cluster = await threeNodes(t)
    await cluster.openAll(previous)
    await cluster.node(3).execute.put({ rows: [{ id: 'ann', age: 'old' }] })
    await cluster.upgrade(1, version({ age: z.int() }, { migrations }))
    await cluster.reported('STORE_MIGRATION_FAILED')
    t.match(cluster.logged.at(-1), { id: 1, message: /row "ann"/ })
  },
)

t.test('a default that differs between voters refuses the first write, and stops no node', async (t) => {
  const cluster = await threeNodes(t)
  const openAll = (hostOf: (id: number) => z.ZodType) =>
    Promise.all([1, 2, 3].map((id) => cluster.open(id, version({ host: hostOf(id) }))))
  const nodes = await openAll((id) => z.string().default(() => `host-${id}`))
  await until(() => nodes.every((node) => inside(node).replicated().memberSchemas.size === 3))
  await t.rejects(nodes[0].execute.put({ rows: [{ id: 'k' }] }), {
    code: 'STORE_DEFINITION_INVALID',
    message: /^r\.host has another default .* prefault\(\)/,
  })
  for (const node of nodes) t.equal(await node.barrier(), 0)
})
