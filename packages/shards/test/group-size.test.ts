import { seededRandom } from '@quorate/base/testing'
import t from 'tap'
import { GroupSize } from '../src/replica/group-size.ts'

/** Runs full groups of an endless backlog. @returns the time of each */
function saturate(size: GroupSize, rounds: number, msOf: (changes: number) => number) {
  return Array.from({ length: rounds }, () => {
    const changes = Math.min(size.changes, 8_000)
    const ms = msOf(changes)
    size.record(changes, ms)
    return { changes, ms }
  })
}

t.test(
  'groups stay below maxLagMs and keep the rate, for any sync and time of a change, with noise',
  async (t) => {
    const random = seededRandom(1)
    for (const syncMs of [0, 1, 20, 200, 2_000])
      for (const changeMs of [0, 0.01, 0.5, 5, 50])
        for (const first of [1, 10, 100]) {
          const size = new GroupSize(10_000)
          const msOf = (changes: number) => syncMs * (0.9 + 0.2 * random()) + changeMs * changes
          size.record(first, msOf(first))
          const groups = saturate(size, 40, msOf)
          const sizes = groups.slice(20).map(({ changes }) => changes)
          const mean = sizes.reduce((a, b) => a + b) / sizes.length
          const name = `sync ${syncMs}, change ${changeMs}, first ${first}: ${sizes.join()}`
          t.ok(Math.max(...groups.map(({ ms }) => ms)) < 8_000, name)
          t.ok(mean >= 0.6 * Math.min(8_000, 1_000 / changeMs), name)
        }
  },
)

t.test('the size follows a storage that gets slower, and then faster', async (t) => {
  const size = new GroupSize(10_000)
  saturate(size, 5, () => 1)
  t.ok(
    saturate(size, 10, (changes) => 1 + 5 * changes)
      .slice(1)
      .every(({ ms }) => ms < 2_000),
  )
  t.equal(saturate(size, 5, () => 1).at(-1)!.changes, 8_000)
})

t.test('a sync that becomes slow does not shrink the groups for good', async (t) => {
  const size = new GroupSize(10_000)
  saturate(size, 5, () => 1)
  t.equal(saturate(size, 10, () => 3_000).at(-1)!.changes, 8_000)
})

t.test('a sync whose time varies does not shrink the groups', async (t) => {
  const random = seededRandom(2)
  for (const [maxLagMs, syncOf] of [
    [1_000, () => 100 + 200 * random()],
    [1_000, () => 550 + 100 * random()],
    [10_000, () => -200 * Math.log(1 - random())],
  ] as const) {
    const size = new GroupSize(maxLagMs)
    size.record(1, syncOf())
    t.ok(
      saturate(size, 200, syncOf)
        .slice(50)
        .every(({ changes }) => changes > 2_000),
    )
  }
})

t.test('a first call that a pause has prolonged does not pass for the sync of slow changes', async (t) => {
  const size = new GroupSize(10_000)
  size.record(1, 158)
  t.ok(saturate(size, 10, (changes) => 5 * changes).every(({ ms }) => ms < 6_000))
})
