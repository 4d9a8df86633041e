// Virtual time.
import { cpSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { seededRandom } from '@quorate/base/testing'
import t from 'tap'
import { z } from 'zod'
import { command, event, openStore, type Store } from '../../../src/index.ts'
import { range } from '../../support/ledger.ts'
import { captureWarnings } from '../../support/warnings.ts'

const fields = { tags: z.array(z.string()) }
const [A, B] = [1, 2].map((id) => event(id, fields, { tags: ({ tags }) => tags }))
const item = z.object({ type: z.enum(['A', 'B']), ...fields })
const write = command({ A: A!, B: B! }, { items: z.array(item) }, (tx, { items }) => {
  for (const { type, tags } of items) tx[type]({ tags })
})
const definition = { A: A!, B: B!, write }

const random = seededRandom(1)
// From one that nearly every event has to one that few have.
const shares = { most: 0.95, half: 0.5, other: 0.5, few: 0.02, rare: 0.002, none: 0 }
const items = range(0, 3_000).map(() => ({
  type: random.pick(['A', 'B'] as const),
  tags: Object.entries(shares).flatMap(([tag, share]) => (random.chance(share) ? [tag] : [])),
}))

async function wrongQueries(store: Store<typeof definition>, count: number) {
  const wrong = []
  for (let round = 0; round < count; round++) {
    const anyOf = range(0, 1 + random.upTo(3)).map(() => ({
      tags: random.shuffled(Object.keys(shares)).slice(0, random.upTo(3)),
      types: random.pick([undefined, ['A'], ['B', 'A']] as const),
    }))
    const [after, until] = [random.pick([0, random.upTo(3_000)]), random.pick([3_000, random.upTo(3_100)])]
    const query = {
      anyOf,
      after,
      until,
      backwards: random.chance(0.5),
      limit: random.pick([1, 70, 600, 3_000]),
    }
    const all = range(after + 1, Math.min(until, items.length) + 1).filter((offset) => {
      const { type, tags } = items[offset - 1]!
      return anyOf.some(
        (filter) =>
          filter.tags.every((tag) => tags.includes(tag)) && (filter.types?.includes(type as 'A') ?? true),
      )
    })
    const due = (query.backwards ? all.toReversed() : all).slice(0, query.limit)
    const found = await Array.fromAsync(store.events(query), ({ offset }) => offset)
    if (found.join() !== due.join()) wrong.push(query)
  }
  return wrong
}

const directory = t.testdir()
const source = `${directory}/source`

t.test('random queries return what a scan of all events does, before and after a flush', async (t) => {
  for (const from of [0, 1_000, 2_000]) {
    await using store = await openStore(definition, { path: source, history: 'permanent' })
    await store.execute.write({ items: items.slice(from, from + 1_000) })
    if (from === 2_000) t.same(await wrongQueries(store, 150), [])
  }
})

t.test('damage to any file of the index gives no wrong result', async (t) => {
  const warnings = captureWarnings(t)
  const files = readdirSync(`${source}/event-index`).filter((name) => !/^LO(G|CK)/.test(name))
  const damages = [
    (file: string) => rmSync(file),
    (file: string) => writeFileSync(file, readFileSync(file).subarray(0, -100)),
    (file: string) =>
      writeFileSync(
        file,
        readFileSync(file).map((byte) => (random.chance(0.001) ? byte ^ 4 : byte)),
      ),
  ]
  for (const name of files) {
    for (const damage of damages) {
      const path = `${directory}/copy`
      rmSync(path, { recursive: true, force: true })
      cpSync(source, path, { recursive: true })
      damage(`${path}/event-index/${name}`)
      await using store = await openStore(definition, { path })
      t.equal((await Array.fromAsync(store.events())).length, items.length)
      t.same(await wrongQueries(store, 8), [], name)
    }
  }
  t.same(new Set(warnings.map(({ code }) => code)), new Set(['STORE_INDEX_DAMAGED']))
})
