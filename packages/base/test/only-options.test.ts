import t from 'tap'
import { onlyOptions } from '../src/internal.ts'

const names = ['expectedEndOffset', 'signal']
const { signal } = new AbortController()

t.test('known options pass, and so does their absence', async (t) => {
  const harmless = [undefined, null, {}, { signal }, { expectedEndOffset: undefined }, new AbortController()]
  for (const options of harmless) t.doesNotThrow(() => onlyOptions('append', options, names))
})

t.test('an unknown option is named, even if its value is undefined', async (t) => {
  const message = "append: unknown option 'expectedOffset'; expected { expectedEndOffset, signal }"
  for (const expectedOffset of [1, undefined])
    t.throws(() => onlyOptions('append', { signal, expectedOffset }, names), new TypeError(message))
})

t.test('a signal without braces is refused, also one of another class', async (t) => {
  const foreign = Object.create({ aborted: false, addEventListener() {} })
  for (const bare of [signal, foreign])
    t.throws(() => onlyOptions('append', bare, names), new TypeError('append: pass the signal as { signal }'))
  t.throws(
    () => onlyOptions('read', signal, ['maxBytes']),
    new TypeError('read: a signal is not supported; expected { maxBytes }'),
  )
})

t.test('a value in place of the options is refused', async (t) => {
  for (const value of [0, 'key', true, () => {}])
    t.throws(
      () => onlyOptions('read', value, ['maxBytes']),
      new TypeError(`read: the options must be an object, not a ${typeof value}; expected { maxBytes }`),
    )
})
