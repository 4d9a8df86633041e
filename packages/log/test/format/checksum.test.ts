import { createHash } from 'node:crypto'
import t from 'tap'
import { crc32c, rangeCrc32c } from '../../src/format/checksum.ts'

t.test('the checksum of a short or long range equals that of the addon', async (t) => {
  t.equal(rangeCrc32c(Buffer.from('123456789'), 0, 9), 0xe306_9283)
  const bytes = createHash('shake256', { outputLength: 4096 }).update('seed').digest()
  const starts = Array.from({ length: 100 }, (_, index) => 39 * index)
  t.same(
    starts.map((start) => rangeCrc32c(bytes, start, start + (start % 200))),
    starts.map((start) => crc32c(bytes.subarray(start, start + (start % 200)))),
  )
})
