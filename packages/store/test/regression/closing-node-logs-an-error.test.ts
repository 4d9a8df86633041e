// A subscriber asks again as soon as its node closes. The node logged that request as "an RPC handler failed".
import { silentLogger } from '@quorate/base'
import { freeAddress } from '@quorate/base/testing'
import t from 'tap'
import { connectStore, openStore } from '../../src/index.ts'
import { people } from '../support/people.ts'

t.test('a node that closes beside a subscriber logs no error', async (t) => {
  const address = await freeAddress()
  const errors: unknown[] = []
  await using store = await openStore(people, {
    id: 1,
    peers: { 1: address },
    path: t.testdir(),
    history: 'permanent',
    logger: { ...silentLogger, error: (_: unknown, message?: string) => void errors.push(message) },
  })
  await using client = connectStore(people, { peers: [address], logger: silentLogger })
  const events = client.subscribe({ types: ['Noted'] })[Symbol.asyncIterator]()
  for (const text of ['read directly', 'read in a session'])
    await Promise.all([events.next(), client.execute.note({ user: 'ann', text })])
  events.next().catch(() => undefined)
  await client.status()

  await store.close()

  t.same(errors, [])
})
