import t from 'tap'
import { nameBytes, readName } from '../src/names.ts'

t.test('names read as their UTF-8 says, whatever was converted before', async (t) => {
  const similar = Array.from({ length: 40 }, (_, index) => `disk-${index}`)
  const names = ['', 'a', 'ab', 'größe', '\u{FEFF}x', '\u{D800}', '\u{FFFD}', ...similar]
  for (const round of [names, names.toReversed(), names.slice(0, 7)]) {
    const bodies = round.map((name) => Buffer.concat([Buffer.from('<'), nameBytes(name), Buffer.from('>')]))
    t.same(
      bodies.map((body) => readName(body, 1, body.length - 1)),
      round.map((name) => name.toWellFormed()),
    )
  }
})
