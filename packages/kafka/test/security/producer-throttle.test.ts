import { systemClock } from '@quorate/base'
import t from 'tap'
import { ConnectionState } from '../../src/listener/connection-state.ts'
import { ByteQuotas } from '../../src/security/byte-quotas.ts'
import { ProducerThrottle } from '../../src/security/producer-throttle.ts'

t.test('a request of a producer without a quota looks for one at most twice', async (t) => {
  let lookups = 0
  const source = {
    get image() {
      lookups += 1
      return { quotas: new Map() as never }
    },
  }
  const throttle = new ProducerThrottle(new ByteQuotas(source, systemClock), systemClock)
  const producer = { principal: 'User:a', clientId: 'a', connection: new ConnectionState() }
  throttle.charge(producer, 100)
  lookups = 0
  t.ok(throttle.holdMs(producer) <= 0)
  t.equal(throttle.charge(producer, 100), 0)
  t.ok(lookups <= 2, `${lookups} lookups`)
})
