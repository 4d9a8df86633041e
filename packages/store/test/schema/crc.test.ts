import { crc32 } from 'node:zlib'
import { seededRandom } from '@quorate/base/testing'
import t from 'tap'
import { crcOf } from '../../src/schema/bytes/crc.ts'

t.test(
  'the checksum of any range is that of zlib, which earlier releases put into the state hash',
  async (t) => {
    const random = seededRandom(5)
    const bytes = Uint8Array.from({ length: 200 }, () => random.upTo(256))
    const ranges = Array.from({ length: 150 }, (_, length) => {
      const start = random.upTo(50)
      return { start, end: start + length, previous: random.upTo(2 ** 32) }
    })
    t.same(
      ranges.map(({ start, end, previous }) => crcOf(bytes, start, end, previous)),
      ranges.map(({ start, end, previous }) => crc32(bytes.subarray(start, end), previous)),
    )
  },
)
