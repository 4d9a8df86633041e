import { afterOthers, systemClock } from '@quorate/base'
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
