import t from 'tap'
import { addressOfEndPoint, endPointOfAddress } from '../../src/state/address.ts'

/** Stored in registrations, so these never change. */
const stored = [
  ['broker-1:9092', 'broker-1', 9092],
  ['10.0.0.1:65535', '10.0.0.1', 65_535],
  ['[::1]:9092', '::1', 9092],
  ['name:0', 'name', 0],
  ['узел:1', 'узел', 1],
] as const
const whole = [
  'node-1',
  '/run/q/1.sock',
  'nats://bus:4222',
  'a:b:c',
  '::1:9092',
  'x:007',
  'x:65536',
  'x:-1',
  '[x]:1',
  '[]:1',
  ':1',
  'x:',
  `${'x'.repeat(256)}:1`,
]

t.test('host:port is stored in two parts, and any other address whole with the port -1', async (t) => {
  for (const [address, host, port] of [...stored, ...whole.map((each) => [each, each, -1] as const)])
    t.strictSame([endPointOfAddress(address), addressOfEndPoint({ host, port })], [{ host, port }, address])
})
