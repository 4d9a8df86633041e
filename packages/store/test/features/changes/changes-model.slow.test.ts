// Virtual time.
import { isDeepStrictEqual } from 'node:util'
import { silentLogger } from '@quorate/base'
import { seededRandom } from '@quorate/base/testing'
import { until } from '@quorate/testkit'
import t from 'tap'
import { connectStore } from '../../../src/index.ts'
import { placed } from '../../support/placed.ts'
import { threeNodes } from '../../support/three-nodes.ts'

type Rows = Map<string, unknown>

const tables = [
  'shards',
  { table: 'workers.assignments', prefix: ['a'] },
  { table: 'workers.assignments', prefix: ['a', 1] },
  { table: 'workers.assignments', prefix: ['b', 2] },
  { table: 'stored', prefix: ['b'] },
] as const

function apply(rows: Rows, name: string, changed: Iterable<{ key: unknown; after: unknown }>): void {
  for (const { key, after } of changed)
    if (after === undefined) rows.delete(`${name} ${String(key)}`)
    else rows.set(`${name} ${String(key)}`, after)
}

const isChosen = (name: string): boolean => /^(shards |units a,|units b,2$|stored b,)/.test(name)

for (const seed of [1, 2])
  t.test(`seed ${seed}: each change has the store's rows at its offset, through restarts`, async (t) => {
    const random = seededRandom(seed)
    const below = (count: number): number => Math.floor(random() * count)
    const nodes = await threeNodes(t)
    await nodes.openAll(placed)
    const peers = Object.values(nodes.peers)
    await using writer = connectStore(placed, { peers, logger: silentLogger })
    const stop = new AbortController()
    const seen: { readonly offset: number; readonly rows: Rows }[][] = [[], [], []]
    let deltas = 0
    const following = seen.map(async (states, index) => {
      const first = [...peers.slice(index), ...peers.slice(0, index)]
      await using client = connectStore(placed, { peers: first, logger: silentLogger })
      const rows: Rows = new Map()
      while (!stop.signal.aborted)
        for await (const change of client.changes({
          tables,
          after: states.at(-1)?.offset,
          signal: stop.signal,
        })) {
          if (change.reset) rows.clear()
          else deltas += 1
          apply(rows, 'shards', change.rows.shards)
          apply(rows, 'units', change.rows.workers.assignments)
          apply(rows, 'stored', change.rows.stored)
          states.push({ offset: change.offset, rows: new Map(rows) })
          if (index > 0 && states.length % 5 === 0) break
        }
    })
    const write = (): Promise<unknown> => {
      const note = [undefined, 'x', 'y'][below(3)]
      if (below(4) === 0) return writer.execute.place({ id: below(4), owner: note })
      const count = below(40) === 0 ? 1_500 : 1 + below(2)
      return writer.execute.assign({ worker: 'abc'[below(3)]!, unit: below(4), count, note })
    }
    for (let round = 1; round <= 90; round++) {
      await Promise.all(Array.from({ length: 1 + below(4) }, write))
      if (round % 20 === 0) await nodes.open(1 + below(3), placed)
    }
    await writer.execute.place({ id: 9, owner: 'last' })
    await until(() => seen.every((states) => states.at(-1)?.rows.has('shards 9')))
    stop.abort()
    await Promise.all(following)

    const model: Rows = new Map()
    const expected = new Map<number, Rows>([[0, new Map()]])
    const wanted = new Set(seen.flat().map(({ offset }) => offset))
    await nodes.node(1).barrier()
    for await (const { offset, record } of nodes.node(1).history()) {
      const { type, set, delete: key } = record
      const name = type === 'workers.assignments' ? 'units' : type
      apply(model, name, [{ key: key ?? set.id ?? [set.worker, set.unit], after: set }])
      if (wanted.has(offset)) expected.set(offset, new Map([...model].filter(([each]) => isChosen(each))))
    }
    for (const states of seen) {
      const offsets = states.map(({ offset }) => offset)
      t.same(
        offsets,
        offsets.toSorted((a, b) => a - b),
      )
      const wrong = states.filter(({ offset, rows }) => !isDeepStrictEqual(rows, expected.get(offset)))
      t.same(
        wrong.map(({ offset }) => offset),
        [],
      )
    }
    t.ok(deltas > 50, `${deltas} deltas`)
  })
