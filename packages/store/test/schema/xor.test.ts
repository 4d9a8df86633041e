import t from 'tap'
import { z } from 'zod'
import { command, migration, table } from '../../src/index.ts'
import type { Any } from '../../src/schema/definition/any.ts'
import { Leader, reloaded } from '../support/leader.ts'

const options = [z.string(), z.email(), z.object({ a: z.int() })] as const
const ambiguous = 'a@b.co'

function definitionOf(v: z.ZodType, more: object = {}): Any {
  const rows = table(1, { id: z.int(), v, n: z.int() }, { key: 'id', ...more })
  return {
    rows,
    put: command({ rows }, { v: z.any() }, (tx, input) => tx.rows.set({ id: 1, v: input.v, n: 0 })),
    patch: command({ rows }, {}, (tx) => tx.rows.patch(1, { n: 1 })),
    edit: command({ rows }, {}, (tx) => (tx.rows.edit(1).n += 1)),
    again: command({ rows }, {}, (tx) => tx.rows.set({ ...tx.rows.get(1)! })),
    take: command({}, { v }, () => undefined),
  }
}

for (const more of [{}, { writes: 'output' }])
  t.test(`z.xor refuses a new value that matches two options, with ${JSON.stringify(more)}`, async (t) => {
    const leader: Any = new Leader(definitionOf(z.array(z.xor(options)), more))
    leader.run('put', { v: ['a', { a: 1 }] })
    t.same(leader.image.rows.get(1).v, ['a', { a: 1 }])
    t.throws(() => leader.run('put', { v: [ambiguous] }), { code: 'STORE_RECORD_INVALID' })
    t.throws(() => leader.run('take', { v: [ambiguous] }), { code: 'STORE_INPUT_INVALID' })
  })

const migrations = [migration({ id: z.int(), v: z.xor(options), n: z.int() }, (row) => ({ ...row }))]
for (const more of [{}, { migrations }])
  t.test(`a row that holds such a value stays usable, with [${Object.keys(more).join()}]`, async (t) => {
    const earlier = new Leader(definitionOf(z.union(options)))
    earlier.run('put', { v: ambiguous })
    const definition = definitionOf(z.xor(options), more)
    const leader: Any = new Leader(definition, earlier.replay(definition))
    leader.state = reloaded(leader.engine, leader.state)
    t.equal(leader.image.rows.get(1).v, ambiguous)
    if ('migrations' in more) return
    leader.run('patch')
    leader.run('edit')
    leader.run('again')
    t.throws(() => leader.run('put', { v: 'other@b.co' }), { code: 'STORE_RECORD_INVALID' })
    t.same(leader.image.rows.get(1), { id: 1, v: ambiguous, n: 2 })
  })
