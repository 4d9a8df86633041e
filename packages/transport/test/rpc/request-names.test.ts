import t from 'tap'
import { FrameKind } from '../../src/index.ts'
import { requestNames } from '../../src/rpc/request-names.ts'
import { encodeAnswer, encodeRequest } from '../../src/rpc/envelope.ts'

t.test('requests of known APIs have their names, and nothing else has one', async (t) => {
  const nameOf = requestNames([{ key: 52, name: 'Vote' }])
  const request = (apiKey: number): Uint8Array => encodeRequest({ apiKey, version: 0, body: {} })
  t.equal(nameOf({ kind: FrameKind.request, frame: request(52) }), 'Vote')
  t.equal(nameOf({ kind: FrameKind.request, frame: request(53) }), undefined)
  t.equal(nameOf({ kind: FrameKind.request, frame: Uint8Array.of(1) }), undefined)
  t.equal(nameOf({ kind: FrameKind.response, frame: encodeAnswer({}) }), undefined)
})
