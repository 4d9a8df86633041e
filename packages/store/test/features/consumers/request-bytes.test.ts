import t from 'tap'
import { engineOf } from '../../../src/state-machine/engine.ts'
import { consumerCommand } from '../../../src/state-machine/system/consumer-command.ts'

const engine = engineOf({})

t.test('the requests about a consumer have the bytes of release 0.13', async (t) => {
  const requests = {
    '92a161920292a772656c6561736505': { kind: 'release', holder: 5 },
    '92a161920492a67265706c61799101': { kind: 'replay', offsets: [1] },
    '92a161920591a764697363617264': { kind: 'discard' },
    '92a161920691a672656d6f7665': { kind: 'remove' },
    '92a161920791a6737461747573': { kind: 'status' },
  }
  for (const [hex, request] of Object.entries(requests))
    t.equal(Buffer.from(engine.encodeInput(consumerCommand, { name: 'a', request })).toString('hex'), hex)
})

t.test('a retired kind is invalid', async (t) => {
  t.throws(() => engine.encodeInput(consumerCommand, { name: 'a', request: { kind: 'renew', holder: 5 } }), {
    code: 'STORE_INPUT_INVALID',
  })
})
