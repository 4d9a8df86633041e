import { seededRandom } from '@quorate/base/testing'
import t from 'tap'
import { GroupSize } from '../src/replica/group-size.ts'

const took = (elapsedMs: number, pausedMs = 0) => ({ elapsedMs, pausedMs, unqueuedMsPerChange: Infinity })

/** Runs full groups of an endless backlog. @returns the time of each */
function saturate(size: GroupSize, rounds: number, msOf: (changes: number) => number) {
  return Array.from({ length: rounds }, () => {
    const changes = Math.min(size.changes, 8_000)
    const ms = msOf(changes)
    size.record(changes, took(ms))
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
          size.record(first, took(msOf(first)))
          const groups = saturate(size, 40, msOf)
          const sizes = groups.slice(20).map(({ changes }) => changes)
          const mean = sizes.reduce((a, b) => a + b) / sizes.length
          const name = `sync ${syncMs}, change ${changeMs}, first ${first}: ${sizes.join()}`
          // The noise of a sync of seconds can hide the changes of the first small groups.
          const exceeding = groups.filter(({ ms }) => ms >= 8_000)
          t.ok(exceeding.length <= (syncMs < 1_000 ? 0 : 1), name)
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
    size.record(1, took(syncOf()))
    t.ok(
      saturate(size, 200, syncOf)
        .slice(50)
        .every(({ changes }) => changes > 2_000),
    )
  }
})

t.test('a first call that a pause has prolonged does not pass for the sync of slow changes', async (t) => {
  const size = new GroupSize(10_000)
  size.record(1, took(158, 153))
  t.ok(saturate(size, 10, (changes) => 5 * changes).every(({ ms }) => ms < 6_000))
})

t.test('a slow sync costs one small group, also if it has become slow since the first call', async (t) => {
  for (const syncMs of [20, 200, 900, 1_200, 3_000])
    for (const earlierMs of [undefined, 1]) {
      const size = new GroupSize(10_000)
      if (earlierMs !== undefined) size.record(1, took(earlierMs))
      size.record(1, took(syncMs))
      t.equal(saturate(size, 2, () => syncMs)[1]!.changes, 8_000, `${earlierMs}, then ${syncMs}`)
    }
})

t.test('small groups whose times agree by chance do not lift the limit', async (t) => {
  const size = new GroupSize(10_000)
  for (const changes of [1, 2, 8, 1]) size.record(changes, took(45))
  t.ok(saturate(size, 10, (changes) => 5 + 5 * changes).every(({ ms }) => ms < 6_000))
})
