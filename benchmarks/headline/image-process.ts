/** Folds a controller's image: `image-process.ts TOPICS`, with --expose-gc. Its result is the bytes of memory for each partition. */
import assert from 'node:assert/strict'
import { setTimeout as sleep } from 'node:timers/promises'
import { engine, metadataLog, partitionsEach } from '../metadata/log.ts'
import { finish } from '../report/turns.ts'

const topics = Number(process.argv[2])

/** V8 frees buffers in the background, so this collects several times, as the peer does. */
async function usedBytes(): Promise<number> {
  for (let round = 0; round < 4; round++) {
    gc!()
    await sleep(100)
  }
  const { heapUsed, external } = process.memoryUsage()
  return heapUsed + external
}

/** The log is garbage once this returns. */
function build(): typeof engine.empty {
  return metadataLog(topics).log.reduce(
    (state, records) => engine.fold(state, records, { now: 0 }),
    engine.empty,
  )
}

const before = await usedBytes()
const image = build()
const bytes = (await usedBytes()) - before
// This use keeps the image alive during the measurement.
assert.ok(image.offset > topics * partitionsEach)
finish(bytes / topics / partitionsEach)
