import t from 'tap'
import { AddressStates } from '../../../src/api/client/address-states.ts'

t.test('only a response that names the store clears an address of another', async (t) => {
  const addresses = new AddressStates()
  const events = [
    'accepted',
    'outdated',
    'differed',
    'accepted',
    'outdated',
    'identified',
    'differed',
    'unjoined',
  ] as const
  t.same(
    events.map((event) => (addresses.on('a', event), addresses.stateOf('a'))),
    ['own', 'unknown', 'foreign', 'foreign', 'foreign', 'own', 'foreign', 'unknown'],
  )
})

t.test('trust ends with its time or its connection', async (t) => {
  const addresses = new AddressStates()
  addresses.on('a', 'identified')
  for (const address of ['a', 'b']) addresses.trust(address, 10)
  t.same(
    [addresses.isTrusted('a', 9), addresses.isTrusted('a', 10), addresses.isTrusted('b', 9)],
    [true, false, false],
  )
  addresses.onAll('outdated')
  addresses.on('a', 'identified')
  t.notOk(addresses.isTrusted('a', 9))
})

t.test('no request overtakes a check', async (t) => {
  const addresses = new AddressStates()
  const check = Promise.resolve()
  addresses.began('a', 'check', check)
  t.throws(() => addresses.began('a', 'named', Promise.resolve()), /before its check/)
  t.throws(() => addresses.began('a', 'check', Promise.resolve()), /share a check/)
  addresses.ended('a', 'check', check)
  t.equal(addresses.pending('a', 'check'), undefined)
})
