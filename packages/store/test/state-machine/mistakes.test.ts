import t from 'tap'
import { z } from 'zod'
import { command, event, given, openStore, Refusal, refuse, table } from '../../src/index.ts'
import type { Attempt, Complete, Definition, Execute, Image } from '../../src/index.ts'
import type { Any } from '../../src/schema/definition/any.ts'
import { engineOf } from '../../src/state-machine/engine.ts'
import { Leader } from '../support/leader.ts'

const flags = table(
  1,
  { name: z.string(), enabled: z.boolean(), owner: z.string().optional() },
  { key: 'name' },
)
const Toggled = event(2, { name: z.string() })
const set = command({ flags }, flags.fields, (tx, flag) => tx.flags.set(flag))
const remove = command({ flags }, { name: z.string() }, (tx, { name }) => {
  if (!tx.flags.get(name)) return refuse('unknown', { name })
  tx.flags.delete(name)
  return tx.flags.size
})
const definition = { flags, Toggled, set, remove }

declare const store: {
  readonly execute: Execute<typeof definition>
  readonly attempt: Attempt<typeof definition>
  readonly image: Image<typeof definition>
}
declare function open<D extends Definition>(definition: D & Complete<D>): void

/** Each must not compile. The compiler's words are quoted, as they are part of what users meet: see compiler-words.integration.test.ts. */
export async function neverCalled(): Promise<void> {
  // @ts-expect-error 'enabeld' does not exist in type '...name: ...'. Did you mean to write 'enabled'?
  command({ flags }, {}, (tx) => tx.flags.set({ name: 'dark', enabeld: true }))
  // @ts-expect-error Property 'enabled' is missing in type '{ name: string; }' but required in type '...name: ...'.
  command({ flags }, {}, (tx) => tx.flags.set({ name: 'dark' }))
  // @ts-expect-error 'colour' does not exist in type '...name: ...'.
  command({ flags }, {}, (tx) => tx.flags.set({ name: 'dark', enabled: true, colour: 'red' }))
  // @ts-expect-error Type 'string' is not assignable to type 'boolean'.
  command({ flags }, {}, (tx) => tx.flags.set({ name: 'dark', enabled: 'yes' }))
  // @ts-expect-error Property 'enabeld' does not exist on type '...name: ...'. Did you mean 'enabled'?
  command({ flags }, {}, (tx) => tx.flags.get('dark')?.enabeld)
  // @ts-expect-error Cannot assign to 'name' because it is a read-only property.
  command({ flags }, {}, (tx) => void (tx.flags.edit('dark').name = 'light'))

  // @ts-expect-error Property 'Togled' does not exist on type 'Tx<...>'. Did you mean 'Toggled'?
  command({ flags, Toggled }, {}, (tx) => tx.Togled({ name: 'dark' }))
  // @ts-expect-error Property 'flags' does not exist on type 'Tx<{ Toggled: PlainEvent<{ name: ZodString; }, 2>; }, ...>'.
  command({ Toggled }, {}, (tx) => tx.flags.get('dark'))
  // @ts-expect-error Type '"nmae"' is not assignable to type '"name" | readonly "name"[]'.
  table(3, { name: z.string() }, { key: 'nmae' })
  // Booleans are no keys.
  // @ts-expect-error Type '"enabled"' is not assignable to type '"name" | readonly "name"[]'.
  table(3, { name: z.string(), enabled: z.boolean() }, { key: 'enabled' })
  // @ts-expect-error NonOptionalStringOrNumberField
  table(3, { name: z.string().optional() }, { key: 'name' })
  // @ts-expect-error NonOptionalStringOrNumberField
  table(3, { id: z.int(), name: z.string().optional() }, { key: 'name' })

  // @ts-expect-error Property 'remov' does not exist on type 'Execute<...>'. Did you mean 'remove'?
  await store.execute.remov({ name: 'dark' })
  // @ts-expect-error 'nmae' does not exist in type '...name: ...'.
  await store.execute.remove({ nmae: 'dark' })
  // @ts-expect-error Expected 1-2 arguments, but got 0.
  await store.execute.remove()

  // @ts-expect-error Type 'Promise<number>' is not assignable to type 'void | Synchronous'. ... this function must not be async
  command({ flags }, {}, async (tx) => tx.flags.size)
  // @ts-expect-error Type 'number | Refusal<"unknown", { name: string; }>' is not assignable to type 'number'.
  const left: number = await store.attempt.remove({ name: 'dark' })
  const found = store.image.flags.get('dark')
  // @ts-expect-error Cannot assign to 'enabled' because it is a read-only property.
  if (found) found.enabled = left > 0
  // Only a command that takes nothing can run by itself.
  // @ts-expect-error Type 'number' is not assignable to type 'undefined'.
  command({ flags }, { name: z.string() }, () => {}, { every: 1000 })

  // @ts-expect-error Type '"Togled"' is not assignable to type '"Toggled" | "flags"'. Did you mean '"Toggled"'?
  given(definition, [{ type: 'Togled', data: { name: 'dark' } }])
  // @ts-expect-error 'nmae' does not exist in type '...name: ...'.
  given(definition, [{ type: 'Toggled', data: { nmae: 'dark' } }])
  // @ts-expect-error ... is not assignable to type '"'set' uses 'flags', which is not in this definition"'.
  open({ set })
  // @ts-expect-error Argument of type '{ path: string; id: number; }' is not assignable to parameter of type 'StoreOptions'.
  void openStore(definition, { path: './x', id: 1 })
}

// What plain JavaScript hears: it sees no types.

/** Runs `body` as a command. */
function running(body: (tx: Any) => Any): () => unknown {
  const run = command({ flags, Toggled }, {}, body)
  return () =>
    given({ flags, Toggled, run }, [{ type: 'flags', set: { name: 'dark', enabled: true } }]).when.run()
}

t.test('a wrong row is refused where it is written, with the field', async (t) => {
  const cases: readonly (readonly [object, string])[] = [
    [{ name: 'dark', enabeld: true }, 'flags.enabeld: there is no such field'],
    [{ name: 'dark' }, 'flags.enabled: it is missing'],
    [{ name: 'dark', enabled: true, colour: 1 }, 'flags.colour: there is no such field'],
    [{ name: 'dark', enabled: 'yes' }, 'flags.enabled: expected boolean, not a string'],
  ]
  for (const [row, message] of cases) {
    t.throws(
      running((tx) => tx.flags.set(row)),
      { code: 'STORE_RECORD_INVALID', message },
    )
  }
  t.throws(
    running((tx) => tx.flags.set()),
    { message: 'flags: expected an object, not undefined' },
  )
  t.throws(
    running((tx) => tx.Toggled({ nmae: 'dark' })),
    { message: 'Toggled.nmae: there is no such field' },
  )
  t.throws(
    running((tx) => tx.flags.patch('dark', { name: 'light' })),
    { message: /cannot change 'name', the key/ },
  )
  t.throws(
    running((tx) => tx.flags.patch('light', {})),
    { code: 'STORE_ROW_MISSING', message: 'flags has no row "light"' },
  )
  t.throws(
    running((tx) => void (tx.flags.edit('dark').enabeld = true)),
    TypeError,
  )
})

t.test('a wrong input is refused before it is sent, with the field', async (t) => {
  const engine = engineOf(definition)
  t.throws(() => engine.encodeInput('remove', { nmae: 'dark' }), {
    code: 'STORE_INPUT_INVALID',
    message: 'remove.nmae: there is no such field',
  })
  t.throws(() => engine.encodeInput('remove', undefined), { message: 'remove.name: it is missing' })
  t.throws(() => engine.encodeInput('remov', {}), {
    code: 'STORE_COMMAND_UNKNOWN',
    message: `there is no command 'remov'`,
  })
  t.throws(() => engine.encodeInput('constructor', {}), { code: 'STORE_COMMAND_UNKNOWN' })
})

t.test('a command that waits is refused, and so is what it wrote', async (t) => {
  const run = running(async (tx) => {
    tx.flags.delete('dark')
    await Promise.resolve()
    // By now it is over: this fails, and nobody hears of it.
    tx.flags.delete('dark')
  })
  t.throws(run, { code: 'STORE_COMMAND_ASYNC' })
  await new Promise(setImmediate)
})

t.test('a refusal that is not returned is noticed', async (t) => {
  t.throws(
    running(() => void refuse('lost')),
    { code: 'STORE_REFUSAL_LOST' },
  )
  t.throws(
    running(() => (refuse('lost'), refuse('returned'))),
    { code: 'STORE_REFUSAL_LOST', message: /'lost'/ },
  )
})

t.test('a tx that was kept is of no use later', async (t) => {
  let kept: Any
  running((tx) => void (kept = tx))()
  t.throws(() => kept.flags.delete('dark'), { code: 'STORE_WRITE_MISPLACED' })
  t.throws(() => kept.flags.get('dark'), { code: 'STORE_WRITE_MISPLACED' })
})

t.test('commands run in commands, with their tx, and nowhere else', async (t) => {
  const anything = set as Any
  t.throws(() => anything({}, { name: 'dark', enabled: true }), { code: 'STORE_COMMAND_MISPLACED' })
  t.throws(() => anything(undefined, { name: 'dark', enabled: true }), { code: 'STORE_COMMAND_MISPLACED' })

  const inner = { flags, set }
  const leader = new Leader({
    ...inner,
    outer: command({ flags }, {}, () => void leader.run('set', { name: 'a', enabled: true })),
  })
  t.throws(() => leader.run('outer'), { code: 'STORE_COMMAND_MISPLACED', message: /use its tx/ })

  const Odd = event(3, {}).changes({ flags }, (tx) => set(tx, { name: 'dark', enabled: true }))
  const run = command({ Odd }, {}, (tx) => tx.Odd({}))
  t.throws(() => given({ flags, Odd, run }, []).when.run(), { code: 'STORE_COMMAND_MISPLACED' })
})

t.test('what follows from an event is written by its own tx, at once', async (t) => {
  let outer: Any
  const Odd = event(3, {}).changes({ flags }, () => outer.flags.delete('dark'))
  const run = command({ flags, Odd }, {}, (tx) => {
    outer = tx
    tx.flags.set({ name: 'dark', enabled: true })
    tx.Odd({})
  })
  t.throws(() => given({ flags, Odd, run }, []).when.run(), { code: 'STORE_WRITE_MISPLACED' })

  // @ts-expect-error Type 'Promise<void>' is not assignable to type 'void | Synchronous'.
  const Late = event(3, {}).changes({ flags }, async () => {})
  const late = command({ Late }, {}, (tx) => tx.Late({}))
  t.throws(() => given({ flags, Late, late }, []).when.late(), { code: 'STORE_COMMAND_ASYNC' })
})

t.test('a failure that followed from an event cannot be swallowed', async (t) => {
  const Odd = event(3, {}).changes({ flags }, (tx) => {
    tx.flags.delete('dark')
    throw new Error('half done')
  })
  const run = command({ flags, Odd }, {}, (tx) => {
    try {
      tx.Odd({})
    } catch {}
  })
  t.throws(
    () => given({ flags, Odd, run }, [{ type: 'flags', set: { name: 'dark', enabled: true } }]).when.run(),
    { message: 'half done' },
  )
})

t.test('answers that would come back different are refused', async (t) => {
  t.throws(
    running(() => ({ found: new WeakMap() })),
    { code: 'STORE_ANSWER_INVALID', message: 'answer.found: WeakMap cannot be stored' },
  )
  for (const bytes of [[], [0xc0], [0x91], [0x92, 0xa1, 0x61]]) {
    t.throws(() => engineOf(definition).decodeAnswer(Uint8Array.from(bytes)), {
      code: 'STORE_ANSWER_INVALID',
    })
  }
  const refused = given({ run: command({}, {}, () => refuse('no', { left: 5n })) }, []).when.run().answer
  t.ok(refused instanceof Refusal)
  t.match(refused, { code: 'no', details: { left: 5n }, message: 'no {"left":"5n"}' })
})

t.test('a transaction is bounded', async (t) => {
  const fill = command({ flags }, { count: z.int() }, (tx, { count }) => {
    for (let i = 0; i < count; i++) tx.flags.set({ name: `${i}`, enabled: true })
  })
  const leader = new Leader({ flags, fill })
  leader.leading = { ...leader.leading, maxTransactionRecords: 10, maxTransactionBytes: 1000 }
  leader.run('fill', { count: 10 })
  t.throws(() => leader.run('fill', { count: 11 }), {
    code: 'STORE_TRANSACTION_TOO_LARGE',
    message: /return again/,
  })
  t.equal(leader.state.offset, 10)
})

t.test('a definition that cannot work is refused when it is made', async (t) => {
  const cases: readonly (readonly [Definition, string])[] = [
    [{ set }, 'set uses flags, which is not part of the store: add it beside set'],
    [{ flags, other: table(1, { id: z.string() }, { key: 'id' }) }, 'flags and other share record id 1'],
    [
      { seen: table(1, { id: z.string(), at: z.symbol() }, { key: 'id' }) },
      'seen.at: a symbol cannot be stored',
    ],
    [
      { odd: command({}, { at: z.instanceof(URL) }, () => {}) },
      'odd.at: an instance of URL cannot be stored; transform it to plain data',
    ],
    [{ odd: event(3, { id: String } as never) }, 'odd.id: expected a zod schema, not a function'],
    [{ 'a.b': flags }, `'a.b' is not allowed as the name of a part`],
    [{ ['__proto__']: flags }, `'__proto__' is not allowed as the name of a part`],
    [{ flags: {} as never }, 'flags is not a part of a store; use table(), command() and the like'],
    [
      { flags: table(1.5, { id: z.string() }, { key: 'id' }) },
      'flags: 1.5 is not a record id; use 1, 2, 3 ...',
    ],
    [
      { flags: table(1, { id: z.string() }, { key: 'di' as 'id' }) },
      'flags.di: the key names it, but it is not a field',
    ],
  ]
  for (const [definition, message] of cases) {
    t.throws(() => engineOf(definition as never), { code: 'STORE_DEFINITION_INVALID', message }, message)
  }
})

t.test('names that objects have already are names like others', async (t) => {
  const constructor = table(1, { name: z.string() }, { key: 'name' })
  const toString = command({ constructor }, { name: z.string() }, (tx, row) => tx.constructor.set(row))
  const leader = new Leader({ constructor, toString })
  for (const name of ['__proto__', 'constructor']) leader.run('toString', { name })
  t.same([...leader.image.constructor], [{ name: '__proto__' }, { name: 'constructor' }])
})

t.test('a command from another copy of the package is explained', async (t) => {
  t.throws(() => engineOf({ flags, set: { ...set } as Any }), {
    code: 'STORE_DEFINITION_INVALID',
    message: /^set: another copy of @quorate\/store/,
  })
})
