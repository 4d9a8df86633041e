import { seededRandom } from '@quorate/base/testing'
import t from 'tap'
import type { SearchRange } from '../../src/event-index/contents.ts'
import { ErasedEvents, type StoredSearch } from '../../src/event-index/erased-events.ts'
import { matches, type Query } from '../../src/protocol/history/query.ts'
import { range } from '../support/ledger.ts'

const none = new Uint8Array()

t.test('searches give the events that a list with the same erasures has', (t) => {
  for (let seed = 1; seed <= 40; seed++) {
    const random = seededRandom(seed)
    const someTags = (): string[] => ['a', 'b', 'c'].filter(() => random.chance(0.5))
    const stored = range(1, 300).map((offset) => ({
      offset,
      timeMs: 0,
      record: none,
      metadata: none,
      tags: someTags(),
    }))
    const select = (events: typeof stored, query: Query, { after, until, backwards }: SearchRange) => {
      const found = events.filter(
        ({ offset, tags }) =>
          offset > after && offset <= until && query.some((filter) => matches(filter, { typeId: '1', tags })),
      )
      return backwards === true ? found.toReversed() : found
    }
    const search: StoredSearch = (query, within) => {
      const events = select(stored, query, within).slice(0, within.limit)
      const [last, step, end] =
        within.backwards === true ? [events.at(-1), -1, within.after] : [events.at(-1), 0, within.until]
      return { events, reached: events.length === within.limit ? last!.offset + step : end }
    }
    const erased = new ErasedEvents(search)
    let list = stored
    for (let round = 0; round < 3; round++) {
      const removed = list.filter(() => random.chance(0.1)).map(({ offset }) => offset)
      list = list.filter(({ offset }) => !removed.includes(offset))
      const masks = list
        .filter(() => random.chance(0.5))
        .map((event) => Object.assign({ tagger: '' }, event, { tags: someTags() }))
      list = list.map((event) => masks.find(({ offset }) => offset === event.offset) ?? event)
      erased.add(
        300 + round,
        { typeIds: [], removed, masked: masks.map(({ offset }) => offset), masks },
        () => '1',
      )
    }
    const query = range(0, random.pick([1, 2])).map(() => ({ tags: someTags(), typeIds: [] }))
    const whole = {
      after: random.upTo(50),
      until: 250 + random.upTo(50),
      limit: random.pick([1, 7, 512]),
      backwards: seed % 2 === 0,
    }
    const found = []
    for (let rest = whole; rest.after < rest.until;) {
      const { events, reached } = erased.search(query, rest)
      if (events.length > whole.limit) t.fail('a page exceeds its limit')
      found.push(...events)
      rest = { ...rest, [whole.backwards ? 'until' : 'after']: reached }
    }
    const lines = (events: readonly { offset: number; tags?: readonly string[] | undefined }[]) =>
      events.map(({ offset, tags }) => `${offset}${tags?.join('')}`).join()
    t.equal(lines(found), lines(select(list, query, whole)), `seed ${seed}`)
  }
  t.end()
})
