import { errorMessage } from '@quorate/base/internal'
import t from 'tap'
import { unprintable } from '../../base/test/support/unprintable.ts'
import { storageFailed } from '../src/errors.ts'

for (const [kind, thrown] of Object.entries(unprintable))
  t.test(`there is a message for ${kind}`, async (t) => {
    t.equal(typeof errorMessage(thrown), 'string')
    t.equal(storageFailed('orders-0', thrown).code, 'BROKER_STORAGE_FAILED')
  })

t.test('a message says as much as the thrown value does', async (t) => {
  const bare = Object.assign(Object.create(null), { status: 503 })
  const numbered = Object.assign(new Error(), { message: 503 })
  t.strictSame([new Error('why'), 'why', { message: 'why' }, undefined, bare, numbered].map(errorMessage), [
    'why',
    'why',
    'why',
    'undefined',
    '[Object: null prototype] { status: 503 }',
    'Error: 503',
  ])
})
