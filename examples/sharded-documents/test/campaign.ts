// Prints what planned changes and repairs cost the example, as real processes under writes. It reads their memory from /proc.
import assert from 'node:assert/strict'
import { randomBytes } from 'node:crypto'
import { mkdtempDisposableSync, readFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { until } from '@quorate/testkit'
import { openCluster, shard } from './cluster.ts'

using directory = mkdtempDisposableSync(join(tmpdir(), 'sharded-documents-'))
await using stack = new AsyncDisposableStack()
const cluster = await openCluster(directory.path, [1, 2, 3], stack)
const { store, client } = cluster

const seen = { isrShrinks: 0, fencings: 0 }
let last = store.image
await using _watch = store.follow([
  {
    name: 'figures',
    read({ image }) {
      const { topicId } = cluster.partition()
      const [before, now] = [last, image].map(({ partitions }) => partitions.get([topicId, 0])!)
      if (before!.isr.some((id) => !now!.isr.includes(id))) seen.isrShrinks += 1
      for (const { brokerId, fenced } of image.brokers)
        if (fenced && last.brokers.get(brokerId)?.fenced === false) seen.fencings += 1
      last = image
    },
  },
])

/** Samples the running servers until the returned function is called. It gives each one's peak in MB, without and with mapped files. */
function watchMemory(): () => Record<number, string> {
  const peaks = new Map<number, readonly [number, number]>()
  const timer = setInterval(() => {
    for (const [id, { pid, exitCode, signalCode }] of cluster.children) {
      if (id <= 3 || (exitCode ?? signalCode) !== null) continue
      const status = readFileSync(`/proc/${pid}/status`, 'utf8')
      const of = (field: string) =>
        Math.round(Number(status.match(`${field}:\\s*(\\d+)`)?.[1] ?? 0) * 1.024e-3)
      const [own, resident] = peaks.get(id) ?? [0, 0]
      peaks.set(id, [Math.max(own, of('RssAnon')), Math.max(resident, of('VmRSS'))])
    }
  }, 50)
  return () => {
    clearInterval(timer)
    return Object.fromEntries(Array.from(peaks, ([id, peak]) => [id, peak.join('/')]))
  }
}

async function measure(name: string, work: () => Promise<unknown>, pauseMs = 0) {
  const [before, copies, startMs] = [{ ...seen }, cluster.wholeCopies(), performance.now()]
  const peaks = watchMemory()
  const figures = await cluster.underWrites(work, { pauseMs })
  console.log(name, {
    seconds: Math.round((performance.now() - startMs) / 100) / 10,
    ...figures,
    wholeCopies: cluster.wholeCopies() - copies,
    isrShrinks: seen.isrShrinks - before.isrShrinks,
    fencings: seen.fencings - before.fencings,
    megabytes: peaks(),
  })
}

async function inParallel(count: number, callers: number, task: (index: number) => Promise<unknown>) {
  const indexes = Array.from({ length: count }).keys()
  const caller = async () => {
    for (const index of indexes) await task(index)
  }
  await Promise.all(Array.from({ length: callers }, caller))
}

await measure('no fault', () => sleep(2_000))
await measure('20 planned elections', async () => {
  for (let count = 0; count < 20; count++) await cluster.elect().then(() => sleep(400))
})
await measure('a rolling restart', async () => {
  for (const id of [11, 12, 13]) {
    assert.equal(await cluster.stop(id, 'SIGTERM'), 0)
    await cluster.start(id)
    await cluster.healed()
  }
})
const follower = cluster.partition().isr.find((id) => id !== cluster.partition().leader)!
await measure('a killed follower', () => cluster.stop(follower).then(() => sleep(2_000)))
await cluster.start(follower)
await cluster.healed()

await measure(
  'writing 1 GB',
  () =>
    inParallel(16_384, 16, (index) =>
      client.write(shard, { id: `large-${100_000 + index}`, text: randomBytes(49_152).toString('base64') }),
    ),
  20,
)
await cluster.start(14)
await measure(
  'the move of 1 GB',
  async () => {
    const { leader, isr } = cluster.partition()
    await cluster.move([leader, isr.find((id) => id !== leader)!, 14])
    await cluster.healed()
  },
  20,
)

await measure(
  '3,000 new shards, and a write to each',
  async () => {
    await store.execute.createIndex({ name: 'many', shards: 3_000, replicas: 3 })
    await inParallel(3_000, 100, (partitionId) =>
      client.write({ topicName: 'many', partitionId }, { id: 'a', text: 'a' }),
    )
    await until(() => [...store.image.partitions].every(({ isr }) => isr.length === 3))
  },
  20,
)

assert.deepEqual(await cluster.lost(), [])
console.log('no acknowledged document is lost')
