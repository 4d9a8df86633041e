// Virtual time.
import { until } from '@quorate/testkit'
import t from 'tap'
import { openStore } from '../../src/index.ts'
import { headSchema } from '../../src/features/archive/format/documents.ts'
import type { Any } from '../../src/schema/definition/any.ts'
import { archived, archiving } from '../support/archiving.ts'
import { people } from '../support/people.ts'

const minuteMs = 60_000

for (const [name, aheadMs] of [
  ['goes back', 3 * 1_440 * minuteMs],
  ['stands still', 20 * minuteMs],
] as const)
  t.test(`a restore by time omits no earlier write where the log's time ${name}`, async (t) => {
    const { root, options, clock, skip, restore, bucket } = archiving(t)
    let skewMs = 0
    const skewed = { ...clock, wallTime: () => clock.wallTime() + skewMs }
    await using store: Any = await openStore(people, { ...options, path: `${root}/store`, clock: skewed })
    const write = (user: string) => store.execute.describe({ user, text: '' }).then(() => archived(store))
    const before = await write('before')
    const earlier = new Date(clock.wallTime() + minuteMs)
    skip(5 * minuteMs)
    skewMs = aheadMs
    await write('during')
    // That base has the wrong time, and so keeps a restore from beginning at a later one.
    if (name === 'goes back') await until(() => bucket.names('bases/').length > 1)
    skewMs = 0
    await write('after')
    const later = new Date(clock.wallTime() + minuteMs)
    skip(5 * minuteMs)
    await write('last')

    await t.rejects(restore({ until: later }), {
      code: 'STORE_ARCHIVE_TIME_AMBIGUOUS',
      details: { offset: before },
    })
    await using restored = await restore({ until: earlier })
    t.equal(restored.image.profiles.size, 1, 'a time before the fault still works')
  })

for (const behindMs of [2 * minuteMs, 1_440 * minuteMs])
  t.test(`a restore by time includes no later write where a clock was ${behindMs} ms behind`, async (t) => {
    const { root, options, clock, skip, restore } = archiving(t)
    let skewMs = 0
    const skewed = { ...clock, wallTime: () => clock.wallTime() + skewMs }
    await using store: Any = await openStore(people, { ...options, path: `${root}/store`, clock: skewed })
    const write = (user: string) => store.execute.describe({ user, text: '' }).then(() => archived(store))
    await write('before')
    const between = new Date(clock.wallTime() + 10_000)
    skip(minuteMs)
    skewMs = -behindMs
    await write('during')
    skewMs = 0
    await write('after')
    const later = new Date(clock.wallTime() + minuteMs)
    skip(5 * minuteMs)
    await write('last')

    await t.rejects(restore({ until: between }), { code: 'STORE_ARCHIVE_TIME_AMBIGUOUS' })
    await using restored = await restore({ until: later })
    t.equal(restored.image.profiles.size, 3, 'a time after the correction still works')
  })

t.test('a head keeps its overlaps', async (t) => {
  const last = '{"id":1,"position":2,"timeMs":3,"offset":4,"hash":5,"erasureOffset":0}'
  const text = `{"last":${last},"run":{"id":6,"sinceMs":3,"restorable":0},"retainMs":7,"overlaps":[{"offset":4,"fromMs":1,"toMs":3,"endMs":8}]}`
  t.equal(JSON.stringify(headSchema.parse(JSON.parse(text))), text)
})
