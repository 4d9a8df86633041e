import t from 'tap'
import {
  type Check,
  callable,
  checked,
  checkedOptions,
  fields,
  flag,
  integer,
  list,
  literal,
  matching,
  number,
  onlyFields,
  optional,
  record,
  refined,
  text,
  tuple,
  withDefault,
  withMethods,
} from '../src/index.ts'

/** What `check` makes of `given`, or what it says is wrong. */
function outcome(check: Check<unknown>, given: unknown): unknown {
  try {
    return checked(check, given, (flaws) => new Error(flaws))
  } catch (error) {
    return (error as Error).message
  }
}

const options = fields({
  id: integer(0),
  timeoutMs: withDefault(number({ above: 0 }), 500),
  isJoiner: withDefault(flag, false),
  name: optional(text(5)),
  log: withMethods<{ read(): void }>('read'),
  nodes: list(fields({ id: integer(0, 9) }), { min: 1, max: 2 }),
})
const log = { read: () => undefined }

t.test('a valid value is returned as a copy, with defaults and without unknown fields', async (t) => {
  const nodes = [{ id: 1, colour: 'red' }]
  const value = checked(options, { id: 3, log, nodes }, (flaws) => new Error(flaws))
  t.same(value, { id: 3, timeoutMs: 500, isJoiner: false, log, nodes: [{ id: 1 }] })
  t.notOk('name' in value)
  t.equal(value.log, log, 'ports are used as they are given')
})

t.test('everything that is wrong is named, with what it has to be and what it is', async (t) => {
  const wrong = { id: -1, timeoutMs: Number.NaN, isJoiner: 'yes', name: '', log: {}, nodes: [{ id: 10 }, {}] }
  t.same(String(outcome(options, wrong)).split('; '), [
    'id must be an integer of at least 0, not -1',
    'timeoutMs must be a number above 0, not NaN',
    "isJoiner must be true or false, not 'yes'",
    "name must be text of 1 to 5 characters, not ''",
    'log must be an object with the methods read, not {}',
    'nodes[0].id must be an integer from 0 to 9, not 10',
    'nodes[1].id must be an integer from 0 to 9, not undefined',
  ])
  t.equal(outcome(options, null), 'it must be an object, not null')
})

t.test('a field is read once', async (t) => {
  const values = [1, 'another']
  t.same(
    outcome(fields({ id: integer(0) }), {
      get id() {
        return values.shift()
      },
    }),
    { id: 1 },
  )
})

t.test('numbers, lists and records keep their limits', async (t) => {
  t.equal(outcome(number({ min: 0, max: 1 }), 2), 'it must be a number from 0 up to 1, not 2')
  t.equal(outcome(number(), Infinity), 'it must be a number, not Infinity')
  t.equal(outcome(literal(0), 1), 'it must be 0, not 1')
  t.equal(
    outcome(
      matching('even', (given) => Number(given) % 2 === 0),
      3,
    ),
    'it must be even, not 3',
  )
  t.equal(outcome(list(flag, { min: 1 }), []), 'it must be an array of 1 or more items, not 0')
  t.equal(outcome(tuple(flag, flag), [true]), 'it must be an array of 2 to 2 items, not 1')
  t.same(outcome(tuple(flag, integer(0)), [true, 4]), [true, 4])
  const endpoints = record(text(3), text(9), 2)
  t.same(outcome(endpoints, { a: 'b:1' }), { a: 'b:1' })
  t.match(outcome(endpoints, { long: '' }), /^a key of .*'long'; \.long must be text .*''$/)
  t.match(outcome(endpoints, { a: 'b', c: 'd', e: 'f' }), /up to 2 entries/)
})

t.test('a name that is misspelled is found where no others are allowed', async (t) => {
  const check = onlyFields({
    timeoutMs: optional(number()),
    retry: optional(onlyFields({ count: integer(0) })),
  })
  t.same(outcome(check, { timeoutMs: 5, retry: { count: 1 } }), { timeoutMs: 5, retry: { count: 1 } })
  t.equal(
    outcome(check, { timeoutMS: 5, retry: { count: 1, cuont: 2 } }),
    'timeoutMS is unknown; retry.cuont is unknown',
  )
})

t.test('cross-field rules are checked once each field is valid', async (t) => {
  const range = refined(
    fields({ min: integer(0), max: integer(0) }),
    ({ min, max }) => min <= max,
    'has min above max',
  )
  const check = fields({ range })
  t.same(outcome(check, { range: { min: 1, max: 2 } }), { range: { min: 1, max: 2 } })
  t.equal(outcome(check, { range: { min: 3, max: 2 } }), 'range has min above max')
  t.equal(
    outcome(check, { range: { min: 3, max: -1 } }),
    'range.max must be an integer of at least 0, not -1',
  )
})

t.test('options that are wrong are a TypeError that names the function they were for', async (t) => {
  const check = onlyFields({ onChange: callable<() => void>() })
  const onChange = (): void => undefined
  t.same(checkedOptions('open', check, { onChange }), { onChange })
  t.throws(() => checkedOptions('open', check, {}), {
    name: 'TypeError',
    message: 'open: invalid options: onChange must be a function, not undefined',
  })
})
