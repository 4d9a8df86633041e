// Virtual time.
import { seededRandom } from '@quorate/base/testing'
import { until } from '@quorate/testkit'
import t, { type Test } from 'tap'
import { openStore, type SharedLog, sharedOrdering } from '../../../src/index.ts'
import type { Any } from '../../../src/schema/definition/any.ts'
import { lineageOf, write } from '../../support/archive-copies.ts'
import { archived, archiving, contentsOf } from '../../support/archiving.ts'
import { people } from '../../support/people.ts'
import { SharedTable } from '../../support/shared-table.ts'
import { inside } from '../../support/inside.ts'

const newTable = () => new SharedTable(() => 0.5, { isInstant: true })

/** A store on a log whose transactions commit at once. */
function withTransactions(t: Test) {
  const tools = archiving(t, {}, {})
  const { archive, ...options } = tools.options
  const open = (table: SharedTable, more: object = { archive }): Promise<Any> => {
    const plain = table.log()
    const log: SharedLog = { ...plain, appendWithin: (_, after, entry) => plain.append(after, entry) }
    return openStore(people, { ...options, ...more, log: sharedOrdering(log) })
  }
  return { ...tools, archive, open }
}

async function writeWithin(store: Any, name: string, count: number) {
  for (let row = 0; row < count; row++) await write(store.within({}), `${name} ${row}`)
  await store.barrier()
}

for (const situation of ['after an upgrade', 'with the same seed'])
  t.test(`a store that writes only with within tells itself from its copy ${situation}`, async (t) => {
    const { open, archive, restored, warnings } = withTransactions(t)
    const seeded = () => situation === 'with the same seed' && { random: seededRandom(1) }
    const table = newTable()
    await using first = await open(table)
    await writeWithin(first, 'old', 1).then(() => archived(first))
    // A snapshot of release 0.8 has no spans.
    if (situation === 'after an upgrade') inside(first).replicated().spans.length = 0
    await writeWithin(first, 'shared', 1)
    const [offset, before] = [await archived(first), await contentsOf(first)]
    await first.snapshot().then(() => first.close())

    const copied = Object.assign(newTable(), { entries: [...table.entries], snapshot: table.snapshot })
    await using copy = await open(copied, { archive, ...seeded() })
    await writeWithin(copy, 'copy', 1)
    await archived(copy).then(() => copy.close())
    await using unarchived = await open(table, { ...seeded() })
    await writeWithin(unarchived, 'original', 20)
    await unarchived.snapshot().then(() => unarchived.close())

    await using original = await open(table)
    const lineage = await archived(original).then(() => lineageOf(original))
    warnings.length = 0
    await t.rejects(restored({ lineage, until: offset + 1 }), { code: 'STORE_ARCHIVE_LINEAGES' })
    t.strictSame(await restored({ lineage, until: offset }), before)
    t.strictSame(await restored({ lineage }), await contentsOf(original))
    t.same(warnings.filter(Boolean), [])
  })

t.test('retention does not read the spans of every base each hour', async (t) => {
  const { open, bucket, skip, restored } = withTransactions(t)
  await using store = await open(newTable())
  const offsets = []
  for (let day = 0; day < 4; day++) {
    await writeWithin(store, `day ${day}`, 40)
    offsets.push(await archived(store))
    if (day > 0) skip(5 * 86_400_000)
    await until(() => bucket.names('bases/').length > day)
  }
  const middle = bucket.names('bases/').at(-2)
  let [reads, sweeps] = [0, 0]
  const [get, list] = [bucket.get.bind(bucket), bucket.list.bind(bucket)]
  bucket.get = (name) => ((reads += Number(name === middle)), get(name))
  bucket.list = (folder, request) => ((sweeps += Number(folder.startsWith('claims/'))), list(folder, request))
  for (let hour = 0; hour < 7; hour++) {
    const before = sweeps
    skip(3_600_000)
    await until(() => sweeps > before)
  }
  t.ok(reads <= 2, `${reads} reads`)
  t.equal((await restored({ until: offsets[2] })).rows.length, 120)
})
