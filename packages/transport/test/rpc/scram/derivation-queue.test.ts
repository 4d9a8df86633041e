import t from 'tap'
import { DerivationQueue } from '../../../src/rpc/scram/derivation-queue.ts'

t.test('a host with too many waiting logins is refused, and others are not', async (t) => {
  const queue = new DerivationQueue()
  const first = Promise.withResolvers<void>()
  const waiting = Array.from({ length: 1_001 }, () => queue.run('a', () => first.promise))
  await t.rejects(
    queue.run('a', () => first.promise),
    { code: 'RPC_OVERLOADED', retriable: true },
  )
  const other = queue.run('b', async () => 'derived')
  first.resolve()
  t.equal(await other, 'derived')
  await Promise.all(waiting)
})
