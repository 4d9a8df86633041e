// Virtual time.
import { fileURLToPath } from 'node:url'
import { silentLogger } from '@quorate/base'
import { memoryNetwork } from '@quorate/transport-memory'
import t from 'tap'
import { z } from 'zod'
import { readBackup } from '../../src/api/backup/read-backup.ts'
import { command, event, openStore, outline, restoreStore, sharedOrdering } from '../../src/index.ts'
import { recordedSchemaId } from '../../src/protocol/announcements.ts'
import { engineOf } from '../../src/state-machine/engine.ts'
import { blocks, collecting, deploy, holding, open, withOptions } from '../support/packed.ts'
import { SharedTable } from '../support/shared-table.ts'
import { backends, inMemory } from '../support/versions.ts'

const block = { kind: 0, text: 'a', colour: 'colour-0', children: [] }
const refused = { code: 'STORE_DEFINITION_CHANGED' }

t.test('the type of a recursive union grows with the number of its options', async (t) => {
  const size = (count: number) => JSON.stringify(outline(holding('event', blocks(count)))).length
  t.ok(size(60) < 2.1 * size(30))
})

t.test('the types that release 0.10 has recorded are recognized', async (t) => {
  // It wrote with blocks(3), and then with a nullable text.
  const backup = fileURLToPath(new URL('../fixtures/packed-types-1/blocks.backup', import.meta.url))
  const place = withOptions(inMemory(), { logger: silentLogger })
  const nullable = holding('event', blocks(3, z.string().nullable()))
  await (await restoreStore(nullable, backup, await place())).close()
  await deploy(nullable, place, block)
  await t.rejects(deploy(holding('event', blocks(3, z.null())), place), refused)
  await t.resolves(deploy(holding('event', blocks(3)), place, block))
})

for (const [name, count] of [
  ['a frame', 30],
  ['an entry of a shared log', 30],
  ['a batch of a local log', 900],
] as const) {
  t.test(`a type that exceeds ${name} is left out, with a warning`, async (t) => {
    const large = z.set(z.enum(Array.from({ length: count }, (_, i) => String(i).padEnd(10_000))))
    const beside = (item: z.ZodType) => holding('event', z.tuple([large, z.set(item)]))
    const { logger, warnings } = collecting()
    const transport = memoryNetwork({ maxFrameBytes: 262_144 }).transport('one')
    const member = name === 'a frame' && { id: 1, peers: { 1: 'one' }, transport }
    const table = new SharedTable(() => 0.5)
    const shared = async () => ({ log: sharedOrdering(table.log({ maxEntryBytes: 262_144 })) })
    const place = withOptions(name.includes('shared') ? shared : backends['on a disk']!(t), {
      ...member,
      logger,
    })
    const v = [new Set(), new Set(['a'])]
    await deploy(beside(z.string()), place, v, v, v)
    t.match(warnings, { length: 1, 0: /STORE_FRAME_LIMIT_LOW the packed types of r / })
    await t.rejects(deploy(beside(z.int()), place), refused, 'the other type is recorded')
  })
}

t.test('a first write whose result takes most of a frame records the types', async (t) => {
  const returning = (item: z.ZodType) => {
    const r = event(1, { v: z.set(item) })
    return { r, put: command({ r }, {}, (tx) => (tx.r({ v: new Set(['a']) }), 'x'.repeat(200_000))) }
  }
  const transport = memoryNetwork({ maxFrameBytes: 262_144 }).transport('one')
  const options = { id: 1, peers: { 1: 'one' }, transport, path: t.testdir(), logger: silentLogger }
  const store = await openStore(returning(z.string()), options)
  await store.execute.put({})
  await store.close()
  await t.rejects(async () => (await openStore(returning(z.int()), options)).close(), refused)
})

t.test("a caller's transaction records its types, and leaves out one that fits no entry", async (t) => {
  const table = new SharedTable(() => 0.5)
  const { logger, warnings } = collecting()
  const place = async () => {
    const log = table.log({ maxEntryBytes: 262_144 })
    return {
      logger,
      log: sharedOrdering({ ...log, appendWithin: (_, after, entry) => log.append(after, entry) }),
    }
  }
  const large = z.set(z.literal('a'.repeat(300_000)))
  const beside = (item: z.ZodType) => holding('event', z.tuple([large, z.set(item)]))
  await deploy(beside(z.string()), place, [new Set(), new Set()])
  await using store = await open(beside(z.int()), place)
  await store.within({}).execute.put({ v: [new Set(), new Set([1])] })
  await store.barrier()
  t.match(warnings.splice(0).at(-1), /STORE_FRAME_LIMIT_LOW/)
  await t.rejects(deploy(beside(z.string()), place), refused)
  for (const { execute } of [store, store.within({})]) await execute.put({ v: [new Set(), new Set()] })
  t.same(warnings, [], 'later writes are quiet')
})

t.test('a leader shrinks the record of release 0.10 once', async (t) => {
  const backup = fileURLToPath(new URL('../fixtures/packed-types-1/blocks.backup', import.meta.url))
  const definition = holding('event', blocks(3, z.string().nullable()))
  const same = engineOf(definition)
  const { memberSchemas } = (await readBackup(same, backup, undefined)).replicated
  const recorded = same.schema.withPassedTypes(memberSchemas.get(recordedSchemaId)!)
  const shrunk = same.schema.update(recorded, same.empty, true)!
  t.ok(shrunk.length < recorded.length)
  t.equal(same.schema.update(shrunk, same.empty, true), undefined)
})
