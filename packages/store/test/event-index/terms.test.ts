import t from 'tap'
import { Terms } from '../../src/event-index/files/terms.ts'
import { TagList } from '../../src/protocol/history/tag-list.ts'

const terms = new Terms({ secret: [1, 2], hashBits: 46, types: [] })
const tags = ['', 'order:7', 'é', 'ü😀x', 'x'.repeat(255)]
/** What release 0.6 has stored for them, and for one key. */
const stored = [
  87_292_292_889_907, 132_209_070_198_150, 127_611_731_554_109, 129_868_395_658_410, 132_356_008_957_074,
  152_681_144_339_650,
]

t.test('a tag has the term of earlier releases, as text and as bytes', async (t) => {
  const key = terms.key(Uint8Array.of(0, 200, 255))
  const ofBytes = (tag: string): number =>
    terms.tagIn(Buffer.from(`..${tag}.`), 2, 2 + Buffer.byteLength(tag))
  t.same([...tags.map((tag) => terms.tag(tag)), key], stored)
  t.same([...tags.map(ofBytes), key], stored)
})

t.test('a list of tags returns them, whether their lengths take one byte or two', async (t) => {
  const lengths = ['x'.repeat(127), 'x'.repeat(128), 'é'.repeat(63), 'é'.repeat(64), '€'.repeat(85)]
  t.same(TagList.of([...tags, ...lengths]).texts(), [...tags, ...lengths])
  t.same(
    [[''], [], ['a']].map((list) => TagList.of(list).areUnknown),
    [true, false, false],
  )
})
