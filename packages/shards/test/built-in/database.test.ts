import { systemClock } from '@quorate/base'
import { type SeededRandom, seededRandom } from '@quorate/base/testing'
import { drawText } from '@quorate/testkit'
import t from 'tap'
import { type Database, openDatabase } from '../../src/built-in/database.ts'
import type { Effect } from '../../src/built-in/format.ts'
import type { Host } from '../../src/server/extension.ts'
import { MemoryDatabase } from '../support/memory-database.ts'

const open = (path: string) =>
  openDatabase(path, { clock: systemClock, report: t.error, fail: t.error } as unknown as Host)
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
          const range = { gte: anyKey(), lt: random.pick([anyKey(), '10']), reverse: random.chance(0.5) }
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
