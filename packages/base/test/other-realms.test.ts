import { runInNewContext } from 'node:vm'
import t from 'tap'
import { errorCode } from '../src/index.ts'
import { isInstance } from '../src/is-instance.ts'

t.test('instances of built-in classes are recognised across realms', async (t) => {
  for (const [source, type] of [
    ['new (class Refused extends RangeError {})()', Error],
    ['new RangeError()', RangeError],
    ['Promise.resolve()', Promise],
    ['new Date()', Date],
    ['new Map()', Map],
  ] as const) {
    t.ok(isInstance<unknown>(runInNewContext(source), type), source)
    t.notOk(isInstance(runInNewContext(source), Set), source)
  }
  for (const value of [null, 'Error', Object.create(null), runInNewContext('({ constructor: Error })')])
    t.notOk(isInstance(value, Error))
  t.equal(errorCode(runInNewContext('Object.assign(new Error(), { code: "ENOENT" })')), 'ENOENT')
})
