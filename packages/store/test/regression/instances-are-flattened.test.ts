import { runInNewContext } from 'node:vm'
import t from 'tap'
import { z } from 'zod'
import { asInput, asStored, command, event, table } from '../../src/index.ts'
import type { Any } from '../../src/schema/definition/any.ts'
import { Leader } from '../support/leader.ts'

class Span {
  hours = 1
  readonly kind = 'span'
}
const duration = Temporal.Duration.from('PT1H30M')
const span = z.object({ hours: z.int(), kind: z.literal('span').optional() })
const tagged = span.extend({ kind: z.literal('span') })
const other = z.object({ kind: z.literal('other') })

/** Writes `value` to the field `v` inside a command, where no input codec sees it first. */
function stored(v: z.ZodType, value: unknown, options: object = {}): unknown {
  const rows = table(1, { id: z.int(), v }, { key: 'id', ...options })
  const leader = new Leader({
    rows,
    put: command({ rows }, {}, (tx: Any) => tx.rows.set({ id: 1, v: value })),
  })
  leader.run('put')
  return leader.image.rows.get(1)?.v
}

const containers: Record<string, readonly [z.ZodType, (inner: unknown) => unknown]> = {
  'a map': [z.map(z.string(), span), (inner) => new Map([['a', inner]])],
  'a set': [z.set(span), (inner) => new Set([inner])],
  'a loose object': [z.looseObject({}), (inner) => inner],
  'a refined object': [span.refine(() => true), (inner) => inner],
  'a discriminated union': [
    z.set(z.discriminatedUnion('kind', [other, tagged])),
    (inner) => new Set([inner]),
  ],
  'nested options': [
    z.set(
      z.discriminatedUnion('kind', [other, z.lazy(() => z.discriminatedUnion('kind', [tagged.readonly()]))]),
    ),
    (inner) => new Set([inner]),
  ],
  'an intersection': [z.object({ hours: z.int() }).and(z.object({ kind: z.string() })), (inner) => inner],
}

for (const [name, [schema, wrap]] of Object.entries(containers))
  for (const options of [{}, { writes: 'output' }])
    t.test(`an instance in ${name} is refused, with ${JSON.stringify(options)}`, async (t) => {
      const message = /^rows\.v\b.*(expected an object, not (Span|Duration); spread|Invalid input)/
      for (const instance of [new Span(), duration])
        t.throws(() => stored(schema, wrap(instance), options), { code: 'STORE_RECORD_INVALID', message })
      const plain = { hours: 1, kind: 'span' }
      const bare = Object.assign(Object.create(null), plain)
      for (const value of [
        { ...(new Span() as object) },
        bare,
        runInNewContext(`(${JSON.stringify(plain)})`),
      ])
        t.same(stored(schema, wrap(value), options), wrap(plain))
    })

t.test('the input of a transform is guarded, also beside a mark', async (t) => {
  const options = { writes: 'output' }
  const hours = z.discriminatedUnion('kind', [other, tagged.transform((each) => ({ ...each, hours: 2 }))])
  const both = z.set(z.object({ hours, same: span }))
  const write = (given: unknown, same: unknown) =>
    stored(both, asInput(new Set([{ hours: given, same: asStored(same) }])), options)
  const plain = { hours: 1, kind: 'span' }
  t.throws(() => write(new Span(), plain), /hours: expected an object, not Span/)
  t.throws(() => write(plain, new Span()), /same: expected an object, not Span/)
  t.same(write(plain, plain), new Set([{ hours: { ...plain, hours: 2 }, same: plain }]))
})

t.test('a schema that converts an instance still gets it', async (t) => {
  const minutes = z.instanceof(Temporal.Duration).transform((each) => each.total('minutes'))
  t.equal(stored(z.union([span, minutes]), asInput(duration), { writes: 'output' }), 90)
})

t.test('a key __proto__ is refused, and not dropped', async (t) => {
  const value = new Set([{ ['__proto__']: 1 }])
  t.throws(() => stored(z.set(z.record(z.string(), z.int())), value), /rows\.v: '__proto__' is not allowed/)
})

t.test('a patch is refused unless it is plain, but the replay of an event never is', async (t) => {
  const rows = table(1, { id: z.int(), hours: z.int() }, { key: 'id' })
  const definitionWith = (patch: Any) => {
    const Spent = event(2, {}).changes({ rows }, (tx) => tx.rows.patch(1, patch))
    const put = command({ rows }, {}, (tx) => tx.rows.set({ id: 1, hours: 0 }))
    const direct = command({ rows }, {}, (tx) => tx.rows.patch(1, patch))
    return { rows, Spent, put, direct, spend: command({ Spent }, {}, (tx) => tx.Spent({})) }
  }
  class Patch {
    hours = 2
  }
  const refusing = new Leader(definitionWith(duration))
  refusing.run('put')
  for (const name of ['direct', 'spend'])
    t.throws(() => refusing.run(name), {
      code: 'STORE_RECORD_INVALID',
      message: /^rows: .* not Duration; spread/,
    })
  const leader = new Leader(definitionWith({ ...(new Patch() as object) }), refusing.state)
  leader.batches.push(...refusing.batches)
  leader.run('spend')
  t.same([...leader.image.rows], [{ id: 1, hours: 2 }])
  t.equal(leader.replay(definitionWith(new Patch())).hash, leader.state.hash)
})
