import { createHash } from 'node:crypto'
import t from 'tap'
import { crc32c, headerCrc32c } from '../../src/format/checksum.ts'

t.test('the checksum of a header equals that of the addon', async (t) => {
  t.equal(headerCrc32c(Buffer.from('123456789'), 0, 9), 0xe306_9283)
  const bytes = createHash('shake256', { outputLength: 4096 }).update('seed').digest()
  const starts = Array.from({ length: 100 }, (_, index) => 39 * index)
  t.same(
    starts.map((start) => headerCrc32c(bytes, start, start + (start % 64))),
    starts.map((start) => crc32c(bytes.subarray(start, start + (start % 64)))),
  )
})
