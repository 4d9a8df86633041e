import { systemClock } from '@quorate/base'
import { afterOthers } from '@quorate/base/internal'
import t, { type Test } from 'tap'
import { StorageCalls, type StorageMethod } from '../src/replica/storage-calls.ts'

const maxLagMs = 10_000

/** A synchronous storage. Only its calls take time. */
function open(t: Test) {
  let nowMs = 0
  const ignore = () => undefined
  const calls = new StorageCalls({
    maxLagMs,
    clock: { ...systemClock, now: () => nowMs },
    metrics: { add: ignore, set: ignore },
    report: ignore,
    onHeld: ignore,
  })
  t.teardown(() => calls.close())
  const call = (method: StorageMethod, ms: number, isUrgent = false) =>
    calls.run(method, 'key', () => (nowMs += ms), isUrgent)
  /** @returns the time of `measured`, while each of `count` replicas repeats `busy`, for at most a minute */
  async function msBeside(count: number, busy: () => Promise<unknown>, measured: () => Promise<unknown>) {
    let endMs = 60_000
    const isOver = () => nowMs >= endMs
    const load = Array.from({ length: count }, async () => {
      while (!isOver()) await busy().then(afterOthers)
    })
    const startMs = nowMs
    await measured()
    endMs = nowMs
    await Promise.all(load)
    return endMs - startMs
  }
  return { call, msBeside }
}

t.test('a server that is always busy as a follower applies the groups that it leads', async (t) => {
  const { call, msBeside } = open(t)
  const ms = await msBeside(
    8,
    () => call('apply', 10, true),
    () => call('apply', 10),
  )
  t.ok(ms <= 100, `${ms} ms`)
})

t.test("a follower's group does not wait for a burst on the shards that its server leads", async (t) => {
  const { call, msBeside } = open(t)
  const ms = await msBeside(
    200,
    () => call('apply', 90),
    () => call('apply', 10, true),
  )
  t.ok(ms <= maxLagMs / 5, `${ms} ms`)
})

for (const method of ['query', 'install'] as const)
  t.test(`fast calls of ${method} do not each wait for the groups of all other shards`, async (t) => {
    const { call, msBeside } = open(t)
    const ms = await msBeside(
      8,
      () => call('apply', 10, true),
      async () => {
        for (let count = 0; count < 100; count++) await call(method, 0.1)
      },
    )
    t.ok(ms <= 100, `${ms} ms`)
  })

t.test('a long series of calls gets half of the time of a busy server', async (t) => {
  const { call, msBeside } = open(t)
  const ms = await msBeside(
    40,
    () => call('apply', 10, true),
    async () => {
      for (let count = 0; count < 1_000; count++) await call('install', 1)
    },
  )
  t.ok(ms <= 2_200, `${ms} ms`)
})

t.test('slow queries take at most half of the time from a backlog of groups', async (t) => {
  const { call, msBeside } = open(t)
  const ms = await msBeside(
    1,
    () => call('query', 90),
    () => Promise.all(Array.from({ length: 100 }, () => call('apply', 10, true))),
  )
  t.ok(ms <= 2_200, `${ms} ms`)
})
