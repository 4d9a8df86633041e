import { randomBytes } from 'node:crypto'
import { globSync, renameSync, statSync } from 'node:fs'
import { systemClock } from '@quorate/base'
import { type SeededRandom, seededRandom } from '@quorate/base/testing'
import { drawText } from '@quorate/testkit'
import t from 'tap'
import { CheckedRows } from '../../src/built-in/checked-rows.ts'
import { type Database, openDatabase } from '../../src/built-in/database.ts'
import type { Effect } from '../../src/built-in/format.ts'
import { Overlay } from '../../src/built-in/overlay.ts'
import type { Host } from '../../src/server/extension.ts'
import { MemoryDatabase } from '../support/memory-database.ts'

const fail = (error: unknown) => t.error(error)
const open = (path: string) =>
  openDatabase(path, { clock: systemClock, report: fail, fail } as unknown as Host)
const hex = (value: Uint8Array | undefined) => value && Buffer.from(value).toString('hex')

async function rowsOf(database: Database, range: Parameters<Database['iterator']>[0], pageRows: number) {
  const iterator = database.iterator(range)
  const rows = []
  for (let page; (page = await iterator.nextv(pageRows)).length > 0;) rows.push(...page)
  await iterator.close()
  return rows.map(([key, value]) => [key, hex(value)])
}

/** Half of the keys extend a part of an earlier one, so that a key which is cut short is another row's. */
function drawKey(random: SeededRandom, keys: string[]) {
  const earlier = Array.from(keys.length > 0 && random.chance(0.5) ? random.pick(keys).slice(2) : '')
  const start = earlier.slice(0, random.upTo(earlier.length + 1)).join('')
  return `1/${start}${drawText(random, 1_125 - Buffer.byteLength(start))}`
}

for (let seed = 1; seed <= 4; seed++)
  t.test(
    `the simulator's database responds as LevelDB does, across restarts, with seed ${seed}`,
    async (t) => {
      const [path, random] = [t.testdir(), seededRandom(seed)]
      const model = new MemoryDatabase(new Map())
      const keys: string[] = []
      const anyKey = () => (keys.length > 0 && random.chance(0.8) ? random.pick(keys) : drawKey(random, keys))
      for (let start = 0; start < 8; start++) {
        const real = await open(path)
        const responses = { real: [] as unknown[], model: [] as unknown[] }
        for (let step = 0; step < 6; step++) {
          const lists = Array.from({ length: 1 + random.upTo(2) }, () =>
            Array.from({ length: random.upTo(6) }, (): Effect => {
              if (random.chance(0.2)) return [anyKey(), undefined]
              keys.push(random.chance(0.2) ? anyKey() : drawKey(random, keys))
              return [keys.at(-1)!, Buffer.from(drawText(random, 300))]
            }),
          )
          // The buffer of LevelDB's binding grows with the longest key, so short ones go first.
          const asked = Array.from({ length: 30 }, anyKey).toSorted((a, b) => a.length - b.length)
          const range = {
            gte: anyKey(),
            lt: random.pick([anyKey(), '10']),
            reverse: random.chance(0.5),
            limit: random.pick([0, 1, 7, 2 ** 31, 2 ** 32 + 1, Infinity]),
          }
          const pageRows = 1 + random.upTo(20)
          for (const [name, database] of [
            ['real', real],
            ['model', model],
          ] as const) {
            await database.write(lists)
            if (step === 5) await database.compact({ gte: '1/', lt: '10' })
            responses[name].push(
              ...asked.map((key) => [key, hex(database.get(key))]),
              await rowsOf(database, range, pageRows),
            )
          }
        }
        await real.close()
        t.strictSame(responses.real, responses.model)
      }
    },
  )

t.test('a range with a limit fails if LevelDB has skipped a file that it cannot open', async (t) => {
  const path = t.testdir()
  const keyAt = (index: number) => `1/k${String(index).padStart(3, '0')}`
  const written = new CheckedRows(await open(path), fail)
  // The second pass makes the compaction split the rows among several files.
  for (const bytes of [1, 200_000]) {
    await written.write(Array.from({ length: 50 }, (_, index) => [keyAt(index), randomBytes(bytes)]))
    await written.compact({ gte: '1/', lt: '10' })
  }
  await written.close()
  for (const reverse of [false, true]) {
    const rows = new CheckedRows(await open(path), () => undefined)
    const range = (gte: string, lt: string) =>
      new Overlay(rows).range({ gte, lt }, reverse, 2, () => undefined)
    const file = globSync(`${path}/**/*.ldb`)
      .toSorted()
      .filter((name) => statSync(name).size > 1e6)[1]!
    t.equal((await range(keyAt(reverse ? 45 : 0), keyAt(reverse ? 50 : 5))).length, 2)
    renameSync(file, `${file}.away`)
    const skipping = reverse ? range('1/', keyAt(30)) : range(keyAt(30), '10')
    await t.rejects(skipping, { code: 'SHARD_STORAGE_FAILED', message: /No such file/ })
    renameSync(`${file}.away`, file)
    await rows.close()
  }
})
