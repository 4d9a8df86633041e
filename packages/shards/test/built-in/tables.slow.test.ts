// Virtual time.
import { seededRandom } from '@quorate/base/testing'
import { refuse } from '@quorate/store'
import t from 'tap'
import { z } from 'zod'
import { defineShards, shardCommand, type ShardRange, shardTable } from '../../src/index.ts'
import { Service } from './service.ts'

type Step = { table: 'a' | 'a0' | 'a-' } & (
  | { op: 'delete' | 'get'; key: string }
  | { op: 'set'; key: string; value: number }
  | { op: 'range'; range: ShardRange }
)
type Model = Record<Step['table'], Map<string, number>>

// Their names and keys are neighbours in the database.
const shared = (name: string) => shardTable(name, z.int(), { scope: 'shard' })
const tables = { a: shared('a'), a0: shared('a0'), 'a-': shared('a-') }
const letters = [
  '',
  '\0',
  '/',
  '0',
  'a',
  '\u007F',
  'é',
  '\uD7FF',
  '\uE000',
  '\uFEFF',
  '\uFFFF',
  '😀',
  '\u{10FFFF}',
]
const order = shared('order')

const run = shardCommand(
  { ...tables, order },
  { steps: z.custom<Step[]>(), fails: z.boolean() },
  async (tx, input) => {
    const results: unknown[] = []
    for (const step of input.steps) {
      const table = tx[step.table]
      if (step.op === 'range') results.push(table.range(step.range))
      else results.push(step.op === 'set' ? table.set(step.key, step.value) : table[step.op](step.key))
    }
    // The later steps have run while the ranges were pending.
    const settled = await Array.fromAsync(results)
    if (input.fails) return refuse('fails')
    const place = tx.order.get('') ?? 0
    tx.order.set('', place + 1)
    return { place, results: settled }
  },
)

function expected(model: Model, step: Step) {
  const table = model[step.table]
  if (step.op === 'set') return void table.set(step.key, step.value)
  if (step.op !== 'range') return step.op === 'get' ? table.get(step.key) : void table.delete(step.key)
  const { prefix = '', gt, gte, lt, lte, reverse, limit } = step.range
  const compare = (a: string, b = a) => Buffer.compare(Buffer.from(a), Buffer.from(b))
  const rows = [...table]
    .filter(([key]) => key.startsWith(prefix) && compare(key, gte) >= 0 && compare(key, lte) <= 0)
    .filter(
      ([key]) => (gt === undefined || compare(key, gt) > 0) && (lt === undefined || compare(key, lt) < 0),
    )
    .toSorted(([a], [b]) => compare(a, b))
  return (reverse ? rows.toReversed() : rows).slice(0, limit)
}

t.test('tables and ranges agree with a model, within a command, within a group and on disk', async (t) => {
  const random = seededRandom(1)
  const key = () => random.pick(letters) + random.pick(letters)
  const sometimes = () => (random.chance(0.3) ? key() : undefined)
  const step = (): Step => {
    const table = random.pick(['a', 'a', 'a0', 'a-'] as const)
    const op = random.pick(['set', 'set', 'delete', 'get', 'range'] as const)
    if (op !== 'range') return { table, op, key: key(), value: random.upTo(1_000) }
    const bounds = { gt: sometimes(), gte: sometimes(), lt: sometimes(), lte: sometimes() }
    const limit = random.pick([undefined, 0, 1, 3, 20])
    return {
      table,
      op,
      range: {
        ...bounds,
        prefix: random.pick([undefined, random.pick(letters), key()]),
        limit,
        reverse: random.chance(0.5),
      },
    }
  }
  const definition = defineShards({ name: 'marks', shards: 1, commands: { run } })
  const client = (await Service.of(t, definition, { ids: [11] })).typed(definition)
  const model: Model = { a: new Map(), a0: new Map(), 'a-': new Map() }
  for (let round = 0; round < 60; round++) {
    const calls = Array.from({ length: 10 }, async () => {
      const steps = Array.from({ length: 10 }, step)
      const result = await client.attempt.run('k', { steps, fails: random.chance(0.2) })
      return 'place' in result ? [{ steps, ...result }] : []
    })
    const done = (await Promise.all(calls)).flat().toSorted((a, b) => a.place - b.place)
    t.strictSame(
      done.map(({ results }) => results),
      done.map(({ steps }) => steps.map((one) => expected(model, one))),
    )
  }
})
