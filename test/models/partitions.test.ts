import { join } from 'node:path'
import { type Batch, nextOffset } from '@quorate/base'
import { type SeededRandom, seededRandom } from '@quorate/base/testing'
import { openPartitionStorage, type PartitionLog, type PartitionStorage } from '@quorate/broker'
import { encodeBatch } from '@quorate/kafka-protocol'
import { drawText } from '@quorate/testkit'
import t from 'tap'
import { readAll } from '../../packages/broker/test/support/file-storage.ts'
import type { ApplicationOptions } from '../../packages/sim/src/cluster/application.ts'
import { noReach } from '../../packages/sim/src/reach.ts'
import { PartitionDisk } from '../../packages/sim/src/records/partition-disk.ts'
import type { Weather } from '../../packages/sim/src/records/weather.ts'
import { type Call, compare, drawBytes, hastyClock } from './compare.ts'

const never = () => false
const calm = { diskMs: () => 0, isDiskFull: never, damagesLog: never, damagesLastWrite: never }

function drawBatch(random: SeededRandom, baseOffset: number, count: number, epoch: number): Batch {
  const timestampMs = random.upTo(100)
  const record = { key: drawBytes(random, 100), value: drawBytes(random, 2_000), timestamp: timestampMs }
  const payload = encodeBatch([record], { baseOffset, leaderEpoch: epoch, lastOffsetDelta: count - 1 })
  return { baseOffset, count, epoch, timestampMs, attributes: 0, payload }
}

/** Draws only what the broker may call. */
async function drawOnLog(random: SeededRandom, model: PartitionLog): Promise<Call<PartitionLog>> {
  const { startOffset, endOffset, epochs } = model
  const kind = random.pick(['append', 'append', 'truncate', 'start', 'replace', 'read', 'time', 'reset'])
  const checkpoint = drawBytes(random, 300, 1)
  if (kind === 'reset' && random.chance(0.3)) {
    const offset = random.upTo(2 ** 40)
    return [[kind, offset], (log) => log.reset(offset, checkpoint)]
  }
  const offset = startOffset + random.upTo(Math.max(1, endOffset - startOffset))
  const [found] = await model.read(offset, 1)
  const isWhole = found !== undefined && found.baseOffset > startOffset
  if (kind === 'start' && found) return [[kind, offset], (log) => log.setStartOffset(offset)]
  if (kind === 'read' && found) return [[kind, offset], (log) => log.read(offset, 1)]
  if (kind === 'time' && found) return [[kind, found], (log) => log.offsetForTimestamp(found.timestampMs)]
  if (kind === 'replace' && isWhole) {
    const batch = drawBatch(random, found.baseOffset, found.count, found.epoch)
    return [[kind, batch], (log) => log.replace([batch])]
  }
  const truncateTo = kind === 'truncate' && isWhole ? found.baseOffset : undefined
  const epoch = (epochs.at(-1)?.epoch ?? 0) + random.upTo(2)
  const batches = [drawBatch(random, truncateTo ?? endOffset, 1 + random.upTo(3), epoch)]
  while (random.chance(0.6)) batches.push(drawBatch(random, nextOffset(batches.at(-1)!), 1, epoch))
  const write = { batches, ...(truncateTo && { truncateTo }), ...(random.chance(0.3) && { checkpoint }) }
  return [write, (log) => log.write(write)]
}

async function using(storage: PartitionStorage, name: string, use: (log: PartitionLog) => unknown) {
  const log = await storage.open(name)
  try {
    return await use(log)
  } finally {
    await log.close()
  }
}

async function contentsOf(log: PartitionLog) {
  const { startOffset, endOffset, epochs, checkpoint } = log
  return { startOffset, endOffset, epochs, checkpoint, batches: await readAll(log) }
}

t.test("a simulated broker's partitions respond as those on disk do", async (t) => {
  const path = join(t.testdir(), 'partitions')
  const options = { random: seededRandom(1), monitor: { reach: noReach() } }
  const disk = new PartitionDisk(options as ApplicationOptions, calm as unknown as Weather)
  await compare<PartitionStorage>(t, {
    real: () => openPartitionStorage({ path, cacheBytes: 0 }),
    // Closing the model would discard its records.
    model: () => ({ ...disk.mount(hastyClock), close: async () => undefined }),
    stop: (storage) => storage.close(),
    async draw(random, model) {
      const names = await model.names()
      // The limit is 255 UTF-16 code units.
      const fresh = drawText(random, random.pick([255, 800]))
      if (names.length === 0 || random.chance(0.12))
        return [['open', fresh], (storage) => using(storage, fresh, contentsOf)]
      const name = random.pick(random.pick([names, names.slice(0, 2)]))
      if (random.chance(0.05)) return [['delete', name], (storage) => storage.delete(name)]
      if (random.chance(0.08) && !names.includes(fresh))
        return [['rename', name, fresh], (storage) => storage.rename!(name, fresh)]
      const [what, run] = await drawOnLog(random, await model.open(name))
      return [[name, what], (storage) => using(storage, name, run)]
    },
    async contents(storage) {
      const logs = []
      for (const name of (await storage.names()).toSorted())
        logs.push([name, await using(storage, name, contentsOf)])
      return logs
    },
  })
})
