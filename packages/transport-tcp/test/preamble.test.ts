import t from 'tap'
import { PreambleReader } from '../src/preamble.ts'

t.test('a TLS client of a plaintext listener is distinguished from other protocols', async (t) => {
  const answerTo = (bytes: Uint8Array) => () => new PreambleReader().push(bytes)
  t.throws(answerTo(Uint8Array.of(0x16, 3, 1)), {
    code: 'TRANSPORT_PROTOCOL',
    message: /uses a secret or TLS/,
  })
  t.throws(answerTo(Buffer.from('GET /')), { code: 'TRANSPORT_PROTOCOL', message: /Quorate protocol/ })
})
