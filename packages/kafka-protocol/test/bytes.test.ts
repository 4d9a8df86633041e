import t from 'tap'
import { readInt64 } from '../src/bytes.ts'

t.test('an int64 is read as the nearest number, on both sides of every power of two', async (t) => {
  const powers = Array.from({ length: 63 }, (_, bit) => 2n ** BigInt(bit))
  const values = powers.flatMap((power) => [power - 1n, power, -power, -power - 1n])
  const buffer = Buffer.alloc(8)
  const read = values.map((value) => {
    buffer.writeBigInt64BE(value)
    return readInt64(buffer, 0)
  })
  t.strictSame(read, values.map(Number))
})
