import assert from 'node:assert/strict'
import t from 'tap'
import { rpcTransport } from '../src/index.ts'

t.test('a wrapper that spreads the transport states only carriesBatchParts', async (t) => {
  await using transport = rpcTransport({ peers: new Map(), connect: () => assert.fail('nothing is sent') })
  t.ok(transport.carriesReadVoter && transport.carriesFetchStreams)
  t.same(
    Object.keys({ ...transport }).filter((key) => key.startsWith('carries')),
    ['carriesBatchParts'],
  )
})
