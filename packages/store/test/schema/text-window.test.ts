import { seededRandom } from '@quorate/base/testing'
import t from 'tap'
import { ByteReader } from '../../src/schema/bytes/byte-reader.ts'
import { ByteWriter } from '../../src/schema/bytes/byte-writer.ts'
import { TextWindow } from '../../src/schema/bytes/text-window.ts'

t.test('strings that are cut from a window equal those that were written', async (t) => {
  const random = seededRandom(1)
  const pick = <T>(items: readonly T[]): T => items[Math.floor(random() * items.length)]!
  const textOf = (length: number) =>
    Array.from({ length }, () =>
      random() < 0.005 ? pick(['é', '€', '😀', '\u0080']) : pick(['a', 'b', '\0', '\u007f']),
    ).join('')
  const from = new ByteReader(new TextWindow())
  const records = Array.from({ length: 200 }, () =>
    Array.from({ length: 8 }, () => textOf(pick([0, 1, 13, 36, 120, 255, 256, 257]))),
  )
  const read = records.map((texts) => {
    const out = new ByteWriter()
    for (const text of texts) out.string(text)
    from.reset(out.written())
    return texts.map(() => from.string())
  })
  t.equal(JSON.stringify(read), JSON.stringify(records))
})
