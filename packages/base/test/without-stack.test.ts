import t from 'tap'
import { withoutStack } from '../src/without-stack.ts'

t.test('an error made without its stack has none, and the next one has its own', async (t) => {
  t.notMatch(withoutStack(() => new Error('refused')).stack, /without-stack/)
  t.match(new Error('failed').stack, /without-stack\.test/)
})

t.test('the next error has its stack also after making one has failed', async (t) => {
  const fail = (): never => {
    throw new TypeError('cannot be made')
  }
  t.throws(() => withoutStack(fail), TypeError)
  t.match(new Error('failed').stack, /without-stack\.test/)
})
