// Virtual time.
import { deepEqual } from 'node:assert/strict'
import { Fetch, Produce } from '@quorate/kafka-protocol/messages'
import t, { type Test } from 'tap'
import { batchFor, start } from '../support/limited-cluster.ts'
import type { WireClient } from '../support/wire-client.ts'

/** @param seconds - the size of each partition's only batch, such as `{ a0: 6 }`. A response carries 10 s of the quota */
async function filled(t: Test, seconds: Readonly<Record<string, number>>) {
  const { free, connect } = await start(
    t,
    ['a', 'b'].map((name) => ({ name, partitions: 6 })),
  )
  for (const [key, size] of Object.entries(seconds)) {
    const partitionData = [{ index: Number(key[1]), records: batchFor(size) }]
    await free.request(Produce, { acks: -1, timeoutMs: 1_000, topicData: [{ name: key[0]!, partitionData }] })
  }
  const client = await connect()
  for (let count = 0; count < 2; count++) await fetch(client, ['a0'], { maxWaitMs: 20_000 })
  return { client, connect }
}

async function fetch(client: WireClient, keys: readonly string[], more: object = {}) {
  const topics = Array.from(
    Map.groupBy(keys, (key) => key[0]!),
    ([topic, own]) => ({
      topic,
      partitions: own.map((key) => ({ partition: Number(key[1]), partitionMaxBytes: 1 << 20 })),
    }),
  )
  const { responses, sessionId } = await client.request(Fetch, { minBytes: 1, topics, ...more }, 12)
  const listed = responses.flatMap(({ topic, partitions }) =>
    partitions.map(({ partitionIndex, records }) => ({ key: topic + partitionIndex, records })),
  )
  deepEqual(
    listed.map(({ key }) => key),
    keys,
    'a response has the order of its request',
  )
  return { sessionId, served: listed.filter(({ records }) => records!.length > 0).map(({ key }) => key) }
}

/** Sends a request that is throttled, and one that waits for its turn. The second always has the order of `keys`. */
async function turn(
  client: WireClient,
  keys: readonly string[],
  more: object = {},
  throttled = keys.toReversed(),
) {
  deepEqual((await fetch(client, throttled, more)).served, [])
  return fetch(client, keys, { ...more, maxWaitMs: 20_000 })
}

async function servedIn(turns: number, next: (index: number) => ReturnType<typeof fetch>): Promise<string[]> {
  const served = new Set<string>()
  for (let index = 0; index < turns; index++) for (const key of (await next(index)).served) served.add(key)
  return [...served].toSorted()
}

for (const [name, seconds, turns] of [
  ['one topic', { a0: 6, a1: 6, a2: 6, a3: 6, a4: 6 }, 5],
  ['two topics', { a0: 6, a3: 6, b0: 6, b3: 6 }, 4],
  ['small batches that fit after a large one', { a0: 7, a1: 7, a2: 1, a3: 7, a4: 1 }, 5],
  ['several partitions in a response', { a0: 6, a1: 2, a2: 2, a3: 2, a4: 2, a5: 2, b0: 2, b1: 2, b2: 2 }, 4],
] as const)
  t.test(`a throttled consumer that rotates its partitions gets each: ${name}`, async (t) => {
    const { client } = await filled(t, seconds)
    const keys = Object.keys(seconds)
    t.same(await servedIn(turns, () => turn(client, [...keys, 'b4', 'b5'])), keys)
  })

const four = { a0: 6, a1: 6, b0: 6, b1: 6 }
const keys = Object.keys(four)

t.test('it can open a session, and gets each partition if it never uses one', async (t) => {
  const { client } = await filled(t, four)
  const next = () => turn(client, keys, { sessionEpoch: 0 })
  t.not((await next()).sessionId, 0)
  t.same(await servedIn(4, next), keys)
})

t.test('it gets each partition if it alternates between topics', async (t) => {
  const { client } = await filled(t, four)
  t.same(await servedIn(40, (index) => turn(client, index % 2 ? ['a0', 'a1'] : ['b0', 'b1'])), keys)
})

t.test('consumers that close after one turn get each partition', async (t) => {
  const { connect } = await filled(t, four)
  const served = await servedIn(20, async () => {
    using client = await connect()
    return await turn(client, ['a0', 'a1'])
  })
  t.same(served, ['a0', 'a1'])
})

t.test('a throttled consumer that orders its partitions by priority keeps its order', async (t) => {
  const { client } = await filled(t, four)
  await turn(client, keys)
  for (const order of [keys, keys.toReversed()])
    t.same(await servedIn(2, () => turn(client, order, {}, order)), [order[0]])
})
