// Virtual time.
import { createReadStream, existsSync, readFileSync, writeFileSync } from 'node:fs'
import { seededRandom } from '@quorate/base/testing'
import t from 'tap'
import { z } from 'zod'
import { keyOfEntry, valueOfEntry } from '../../src/disk-tables/cursors.ts'
import { Run } from '../../src/disk-tables/run.ts'
import { backupStore, openStore, type RestoreProgress, restoreStore } from '../../src/index.ts'
import type { Any } from '../../src/schema/definition/any.ts'
import { catalogue, fill, rowsOf } from './catalogue.ts'

t.test('a run sorts keys that are prefixes of each other, or share long ones', async (t) => {
  const random = seededRandom(1)
  for (const count of [0, 1, 20, 3_000]) {
    const part = () => random.pick(['', '\0', '\xff', 'a', 'p'.repeat(50), String(random.upTo(500))])
    const keys = [...new Set(Array.from({ length: count }, () => part() + part() + part()))]
    const run = new Run({})
    for (const key of keys) run.add([key, `of ${key}`])
    const found = []
    for (const entries = run.sorted(); entries.next();)
      found.push([keyOfEntry(entries), valueOfEntry(entries)])
    t.same(
      found,
      keys.toSorted().map((key) => [key, `of ${key}`]),
    )
  }
})

const dir = t.testdir()
const [backup, rows] = [`${dir}/backup`, rowsOf(0, 2_000, 'x'.repeat(100))]
{
  await using store: Any = await openStore(catalogue(), { path: `${dir}/source`, history: 'permanent' })
  await store.execute.grow({ id: 0 })
  await fill(store, 0, 2_000, 'x'.repeat(100))
  await backupStore(store, backup)
}

t.test('a restore builds each row once and without a tree, and reports its progress', async (t) => {
  const { add } = Run.prototype as Any
  const added = t.capture(Run.prototype, 'add', add)
  const progress: RestoreProgress[] = []
  const options = { path: `${dir}/restored`, tableCacheBytes: 400_000 }
  await using store: Any = await restoreStore(catalogue(), createReadStream(backup), options, {
    onProgress: (step) => void progress.push(step),
  })
  t.equal(added().length, rows.length)
  t.strictSame(
    [...store.image.files.by('size')],
    rows.toSorted((a, b) => a.size - b.size),
  )
  t.same([store.image.writes, (await Array.fromAsync(store.events())).length], [40, 1])
  const phases = progress.map(({ phase }) => phase)
  t.same([new Set(phases).size, phases], [2, phases.toSorted()])
  const { bytes, totalBytes } = progress.at(-1)!
  t.ok(totalBytes === readFileSync(backup).length && bytes > 0.95 * totalBytes && bytes <= totalBytes)
})

t.test('a restore writes nothing if the backup is damaged, or its rows break a new rule', async (t) => {
  const [bytes, path] = [readFileSync(backup), `${dir}/untouched`]
  writeFileSync(`${dir}/damaged`, bytes.with(bytes.length - 1, bytes.at(-1)! ^ 1))
  await t.rejects(restoreStore(catalogue(), `${dir}/damaged`, { path }), { code: 'STORE_BACKUP_INVALID' })
  const stricter = catalogue({ storage: 'disk' }, { size: z.int().max(5) })
  await t.rejects(restoreStore(stricter, backup, { path }), { code: 'STORE_DEFINITION_CHANGED' })
  t.notOk(existsSync(path))
})

t.test('a restore whose backup changes after it was verified fails, and can be repeated', async (t) => {
  const [bytes, path, copy] = [readFileSync(backup), `${dir}/repeated`, `${dir}/copy`]
  writeFileSync(copy, bytes)
  const onProgress = ({ phase }: RestoreProgress) =>
    void (
      phase === 'writing' && writeFileSync(copy, bytes.with(200_000, bytes[200_000]! ^ 1), { flag: 'r+' })
    )
  await t.rejects(restoreStore(catalogue(), copy, { path }, { onProgress }), { code: 'STORE_BACKUP_INVALID' })
  await t.rejects(openStore(catalogue(), { path }), { code: 'STORE_RESTORE_INCOMPLETE' })
  await using store: Any = await restoreStore(catalogue(), backup, { path })
  t.strictSame([...store.image.files], rows)
})
