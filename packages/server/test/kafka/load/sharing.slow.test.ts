// Virtual time.
import { setTimeout as sleep } from 'node:timers/promises'
import { Fetch, ListGroups, Produce } from '@quorate/kafka-protocol/messages'
import t from 'tap'
import { batchFor, start } from '../support/limited-cluster.ts'
import { batchOf, fetchValues, produce } from '../support/requests.ts'
import { positions, sessionOn } from '../support/session-client.ts'

async function timed<Result>(request: Promise<Result>) {
  const beganMs = performance.now()
  return { ...(await request), ms: performance.now() - beganMs }
}

t.test('producers that share a quota and obey their throttle times are not held', async (t) => {
  const { each } = await start(t)
  const beganMs = performance.now()
  const errors = new Set<string>()
  let longestMs = 0
  await each(24, async (client) => {
    for (let round = 0; round < 2; round++) {
      const { ms, error, throttleTimeMs } = await timed(produce(client, 't', batchFor(2)))
      errors.add(error)
      longestMs = Math.max(longestMs, ms)
      await sleep(throttleTimeMs)
    }
  })
  t.same([...errors], ['NONE'])
  t.ok(longestMs < 5_100, `${longestMs} ms`)
  t.ok(performance.now() - beganMs > 85_000, 'the quota holds')
})

t.test(
  'a new connection is held for 5 s, and one that ignores its throttle time for that time',
  async (t) => {
    const { connect } = await start(t)
    await produce(await connect(), 't', batchFor(30))
    const client = await connect()
    const first = await timed(produce(client, 't', batchFor(1)))
    const second = await timed(produce(client, 't', batchFor(1)))
    t.same(
      [first.ms, first.throttleTimeMs, second.ms].map((ms) => Math.round(ms / 1_000)),
      [5, 16, 16],
    )
  },
)

t.test(
  'producers overdraw a quota by at most 110 s to stay within the default delivery timeout',
  async (t) => {
    const { each } = await start(t)
    const longestSeconds = async (producers: number) => {
      const results = await each(producers, (client) => produce(client, 't', batchFor(5)))
      return Math.round(Math.max(...results.map(({ throttleTimeMs }) => throttleTimeMs)) / 1_000)
    }
    t.equal(await longestSeconds(30), 110)
    const seconds = await longestSeconds(30)
    t.ok(seconds >= 170 && seconds <= 180, `no debt is forgiven: ${seconds} s`)
  },
)

t.test('a producer is throttled for all of its own bytes', async (t) => {
  const { connect } = await start(t)
  const { throttleTimeMs } = await produce(await connect(), 't', batchFor(200))
  t.equal(Math.round(throttleTimeMs / 1_000), 190)
})

t.test('the consumers of a quota take turns, whether they are eager, obedient, slow or idle', async (t) => {
  const { free, each, connect } = await start(t)
  await produce(free, 't', batchFor(3))
  const idle = sessionOn(await connect())
  const idlePoll = sleep(1_000).then(() => idle({ idle: 0 }, { maxWaitMs: 100_000 }))
  const endMs = performance.now() + 120_000
  let longestMs = 0
  const counts = await each(9, async (client, index) => {
    const next = sessionOn(client)
    let count = 0
    while (performance.now() < endMs) {
      const { listed, throttleTimeMs, ms } = await next({ t: 0 }, index % 2 ? { sessionEpoch: -1 } : {})
      count += listed['t']?.length ?? 0
      longestMs = Math.max(longestMs, ms)
      if (index >= 2) await sleep(throttleTimeMs + (index === 8 ? 4_000 : 10 * index))
    }
    return count
  })
  const total = counts.reduce((sum, count) => sum + count)
  t.ok(Math.min(...counts) >= 3 && Math.max(...counts) <= 7, counts.join())
  t.ok(total >= 40 && total <= 46, `the quota is used, and holds: ${total}`)
  t.ok(longestMs < 600, `${longestMs} ms`)
  t.ok((await idlePoll).ms < 100_100, 'the hold is part of the wait')
})

t.test('idle consumers that poll slowly do not keep another from using their quota', async (t) => {
  const { free, each } = await start(t)
  for (let count = 0; count < 20; count++) await produce(free, 't', batchFor(0.5))
  const endMs = performance.now() + 60_000
  let seconds = 0
  await each(21, async (client, index) => {
    while (performance.now() < endMs) {
      const { values, throttleTimeMs } = await fetchValues(client, index ? 'idle' : 't', 0, {
        maxWaitMs: 500,
      })
      seconds += values.length / 2
      await sleep(throttleTimeMs + 100 * index)
    }
  })
  t.ok(seconds >= 65 && seconds <= 81, `${seconds} s of the quota`)
})

t.test('a consumer that reconnects after each fetch gets its turns', async (t) => {
  const { free, each, connect } = await start(t)
  await produce(free, 't', batchFor(3))
  const endMs = performance.now() + 60_000
  const counts = await each(3, async (lasting, index) => {
    let count = 0
    while (performance.now() < endMs) {
      const client = index === 0 ? await connect() : lasting
      const { values, throttleTimeMs } = await fetchValues(client, 't')
      count += values.length
      if (client !== lasting) client[Symbol.dispose]()
      await sleep(throttleTimeMs)
    }
    return count
  })
  t.ok(Math.min(...counts) >= 6, counts.join())
})

t.test('other requests use the memory that fetches leave free', async (t) => {
  const { free, each, connect } = await start(t)
  const partitionData = Array.from({ length: 200 }, () => ({ index: 0, records: batchOf(['a']) }))
  const request = { acks: 1, topicData: [{ name: 't', partitionData }] }
  await produce(await connect(), 't', batchFor(30))
  const held = each(15, (client) => client.request(Produce, request))
  await sleep(100)
  t.ok((await timed(free.request(Produce, request))).ms < 200)
  await held
})

t.test('long polls of many partitions do not hold the memory of other requests', async (t) => {
  const { free, each } = await start(t)
  const topics = Array.from({ length: 200 }, () => positions({ idle: 0 })[0]!)
  const polls = each(15, (client) => client.request(Fetch, { maxWaitMs: 5_000, minBytes: 1, topics }, 12))
  await sleep(100)
  const partitionData = Array.from({ length: 140 }, () => ({ index: 0, records: batchOf(['a']) }))
  t.ok((await timed(free.request(Produce, { acks: 1, topicData: [{ name: 't', partitionData }] }))).ms < 200)
  t.ok((await timed(free.request(ListGroups, {}))).ms < 200)
  await polls
})
