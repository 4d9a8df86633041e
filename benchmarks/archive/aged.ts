/** One step of the benchmark `archive-age`: `node aged.ts STEP DIRECTORY`. It prints its figure. */
import assert from 'node:assert/strict'
import { linkSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout } from 'node:timers/promises'
import { type Clock, silentLogger, systemClock } from '@quorate/base'
import {
  type Bucket,
  command,
  describeArchive,
  directoryBucket,
  openStore,
  restoreStore,
  type Store,
  value,
} from '@quorate/store'
import { z } from 'zod'

const step = process.argv[2]!
const directory = process.argv[3]!
const daySeconds = 86_400
const days = 14
const requestMs = 25

/** Each write is one record, so the value shows which offset was restored. */
const count = value(1, z.int(), 0)
const definition = {
  count,
  add: command({ count }, { times: z.int() }, (tx, { times }) => {
    for (let left = times; left > 0; left--) tx.count.set(tx.count.get() + 1)
  }),
}
type Counter = Store<typeof definition>

const bucket = directoryBucket(join(directory, 'bucket'))
const timeFile = join(directory, 'skipped-ms')
let skippedMs = step === 'prefill' ? 0 : Number(readFileSync(timeFile, 'utf8'))
/** The steps move it, and the archiver does not wait out its second. */
const clock: Clock = {
  now: () => systemClock.now() + skippedMs,
  wallTime: () => systemClock.wallTime() + skippedMs,
  setTimer: (ms, run) => systemClock.setTimer(ms === 1_000 ? 3 : ms, run),
}
const open = (): Promise<Counter> =>
  openStore(definition, { path: join(directory, 'store'), clock, archive: { bucket } })
const basesIn = (): Promise<string[]> => Array.fromAsync(bucket.list('bases/'))

async function write(store: Counter, times: number): Promise<void> {
  await store.execute.add({ times })
  while ((await store.status()).archive!.offset < store.offset) await setTimeout(2)
}

/** The most CPU time that the main thread spends between two timers during `work`. Other processes do not lengthen it. */
async function longestPauseMs(work: () => Promise<void>): Promise<number> {
  let longestMs = 0
  let before = process.threadCpuUsage()
  const timer = setInterval(() => {
    const { user, system } = process.threadCpuUsage(before)
    longestMs = Math.max(longestMs, (user + system) / 1_000)
    before = process.threadCpuUsage()
  }, 1)
  await work().finally(() => clearInterval(timer))
  return longestMs
}

/** Restores the point with the most chunks before it. @returns the seconds */
async function restoreFurthest(outageMs: number): Promise<number> {
  const { bases } = (await describeArchive({ bucket }))[0]!
  // The bases after the daily ones are those of the two hours.
  const spans = bases
    .slice(1)
    .map(({ offset }, index) => ({ until: offset - 1, chunks: offset - bases[index]!.offset }))
  const { until, chunks } = spans
    .filter((span) => span.chunks < daySeconds)
    .toSorted((a, b) => b.chunks - a.chunks)[0]!
  let reads = 0
  let backAtMs = 0
  const request = async (): Promise<void> => {
    await setTimeout(requestMs)
    if (performance.now() < backAtMs) throw new Error('503 SlowDown')
  }
  const slow: Bucket = {
    ...bucket,
    async get(name) {
      if ((reads += 1) === chunks >> 1) backAtMs = performance.now() + outageMs
      return request().then(() => bucket.get(name))
    },
    async *list(folder, options) {
      let listed = 0
      await request()
      for await (const name of bucket.list(folder, options)) {
        if ((listed += 1) % 1_000 === 0) await request()
        yield name
      }
    },
  }
  const startMs = performance.now()
  await using store = await restoreStore(
    definition,
    { bucket: slow, until },
    { path: join(directory, step), logger: silentLogger },
  )
  // The store's own row for its lineage takes one offset.
  assert.equal(store.image.count, until - 1)
  assert.ok(chunks > 3_500 && reads >= chunks, `${reads} reads of ${chunks} chunks`)
  return (performance.now() - startMs) / 1_000
}

const steps: Record<string, () => Promise<number>> = {
  /** Writes real daily bases, and empty files with the names of the chunks between them. */
  async prefill() {
    await using store = await open()
    await write(store, 1)
    const first = store.offset
    for (let day = 1; day <= days + 1; day++) {
      await write(store, daySeconds)
      const newest = (await basesIn()).at(-1)
      skippedMs += daySeconds * 1_000
      while ((await basesIn()).at(-1) === newest) await setTimeout(10)
    }
    const { lineage } = (await store.status()).archive!
    await store.close()
    for (let offset = first + daySeconds, file = ''; offset < store.offset - 1; offset++) {
      if (file === '' || offset % 50_000 === 0) writeFileSync((file = join(directory, `empty-${offset}`)), '')
      const name = [offset + 1, offset + 1, 1, offset, offset]
        .map((number) => String(number).padStart(16, '0'))
        .join('-')
      linkSync(file, join(directory, 'bucket', 'chunks', lineage!, name))
    }
    return 0
  },
  async run() {
    await using store = await open()
    const pauseMs = await longestPauseMs(async () => {
      for (let second = 0; second < 7_200; second++, skippedMs += 1_000) await write(store, 1)
    })
    assert.deepEqual((await store.status()).problems, [])
    return pauseMs
  },
  /** A day has passed, so retention also deletes a day of chunks. */
  async restart() {
    const [oldest] = await Array.fromAsync(bucket.list('segments/'))
    skippedMs += daySeconds * 1_000
    return longestPauseMs(async () => {
      await using store = await open()
      await write(store, 1)
      // Retention deletes the segments last.
      while ((await bucket.get(oldest!)) !== undefined) await setTimeout(200)
    })
  },
  restore: () => restoreFurthest(0),
  outage: () => restoreFurthest(45_000),
}
const figure = await steps[step]!()
writeFileSync(timeFile, String(skippedMs))
console.log(figure)
