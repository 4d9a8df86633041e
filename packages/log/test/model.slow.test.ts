import { deepStrictEqual } from 'node:assert/strict'
import { join } from 'node:path'
import { seededRandom } from '@quorate/base/testing'
import { drawText } from '@quorate/testkit'
import * as fc from 'fast-check'
import t from 'tap'
import { createLogSet, nextOffset, openLogSet } from '../src/index.ts'
import type { Batch, Log, LogError, LogSet, SetBatch } from '../src/index.ts'
import { openMemoryLog } from '../src/memory/index.ts'
import { FaultyDatabase } from './faulty-database.ts'

// Random calls go to three logs of a set and to three logs in memory, which share no storage code. They must agree.

const limits = { segmentBytes: 700, maxChunkBytes: 300, maxWriteBatches: 6 }

/** Draws an integer below its argument. */
type Draw = (below: number) => number

function payload(draw: Draw): Uint8Array {
  return new Uint8Array(draw(120)).fill(draw(256))
}

/** Batches with new boundaries for some of those that `model` holds. Sometimes they are invalid. */
async function replacement(model: Log, draw: Draw): Promise<Batch[]> {
  const stored = await model.read(model.startOffset + draw(model.endOffset - model.startOffset + 1))
  const batches: Batch[] = []
  for (const batch of stored.slice(0, 1 + draw(8))) {
    const last = batches.at(-1)
    const merged = last !== undefined && draw(2) === 0 ? batches.pop()! : { ...batch, count: 0 }
    batches.push({
      ...merged,
      count: merged.count + batch.count,
      payload: payload(draw),
      timestampMs: draw(100),
    })
  }
  return batches
}

async function randomCall(model: Log, draw: Draw): Promise<(log: Log) => Promise<unknown>> {
  const offset = model.startOffset + draw(model.endOffset - model.startOffset + 2)
  const [kind, epoch, bytes] = [
    draw(20),
    (model.epochs.at(-1)?.epoch ?? 9) + (draw(6) === 0 ? 1 : 0),
    payload(draw),
  ]
  if (kind === 0) return (log) => log.reset(offset >> 1, epoch >> 1, { force: true })
  if (kind <= 2) return (log) => log.truncate(Math.max(offset, model.endOffset - 6))
  if (kind === 3) return (log) => log.setStartOffset(Math.min(offset, model.startOffset + 5))
  if (kind === 4) return (log) => log.write({ checkpoint: bytes })
  if (kind === 5) return (log) => log.write({ hardState: { epoch: bytes.length } })
  const replaced = await replacement(model, draw)
  if (kind <= 8) return (log) => log.replace(replaced)
  const batch = () => ({ payload: payload(draw), count: 1 + draw(3), epoch, timestampMs: draw(100) })
  const batches = Array.from({ length: 1 + draw(4) }, batch)
  return (log) => log.append(batches, kind === 9 ? { expectedEndOffset: offset } : {})
}

async function observe(log: Log, timestampMs: number): Promise<unknown> {
  const { startOffset, endOffset, epochs, hardState, checkpoint, segments } = log
  const batches = await log.read(startOffset)
  const covered = [segments[0]?.baseOffset ?? startOffset, segments.at(-1)?.endOffset ?? endOffset]
  const found = await log.offsetForTimestamp(timestampMs)
  return { startOffset, endOffset, epochs, hardState, checkpoint, batches, covered, found }
}

/** The database as a crash would leave it. */
async function crashed({ stored }: FaultyDatabase): Promise<FaultyDatabase> {
  const copy = new FaultyDatabase()
  const view = { keyEncoding: 'view', valueEncoding: 'view' } as const
  for (const [key, value] of await stored.iterator(view).all()) await copy.stored.put(key, value, view)
  return copy
}

/** What a tail of the set yields now. A last append to the log `end` tells it where to stop. */
async function everything(set: LogSet, end: Log, after = 0): Promise<SetBatch[]> {
  await end.append([{ payload: new Uint8Array() }])
  const found: SetBatch[] = []
  for await (const item of set.tail({ after })) {
    if (item.name !== 'end') found.push(item)
    if (item.position === set.position) break
  }
  return found
}

/** Three names of up to 254 bytes. One is the beginning of another. */
function drawNames(draw: Draw): string[] {
  const random = seededRandom(draw(2 ** 31))
  const first = drawText(random, 253)
  const names = [first, first + drawText(random, 254 - Buffer.byteLength(first), 1), drawText(random, 254, 4)]
  return new Set(names).size === 3 ? names : drawNames(draw)
}

/** @param path - where the set is on LevelDB; without it, the set is on a database in memory, which also crashes */
async function run(draw: Draw, path?: string): Promise<void> {
  const names = drawNames(draw)
  let database = new FaultyDatabase()
  const place = () => (path === undefined ? { database } : { path })
  await createLogSet(place())
  let set = await openLogSet({ ...place(), ...limits })
  for (const name of [...names, 'end']) await set.create(name)
  const openAll = (): Promise<Log[]> => Promise.all([...names, 'end'].map((name) => set.open(name)))
  let logs = await openAll()
  const models: Log[] = await Promise.all(names.map(() => openMemoryLog()))
  for (let step = 0; step < 60; step += 1) {
    const calls: { index: number; call: (log: Log) => Promise<unknown> }[] = []
    for (let left = 1 + draw(5); left > 0; left -= 1) {
      const index = draw(names.length)
      calls.push({ index, call: await randomCall(models[index]!, draw) })
    }
    const compaction = draw(8) === 0 ? set.compact() : undefined
    const outcomes = (all: Log[], made: typeof calls) =>
      Promise.all(made.map(({ index, call }) => call(all[index]!).catch((error: LogError) => error.code)))
    deepStrictEqual(...(await Promise.all([outcomes(logs, calls), outcomes(models, calls)])))
    await compaction
    if (draw(5) === 0) {
      const [segments, copy] = [
        logs.map((log) => log.segments),
        draw(2) === 0 ? await crashed(database) : database,
      ]
      await set.close()
      database = copy
      set = await openLogSet({ ...place(), ...limits })
      deepStrictEqual((await set.names()).toSorted(), [...names, 'end'].toSorted())
      logs = await openAll()
      deepStrictEqual(
        logs.map((log) => log.segments.map(({ endOffset }) => endOffset)),
        segments.map((all) => all.map(({ endOffset }) => endOffset)),
      )
    }
    const time = draw(110)
    for (const [index, model] of models.entries())
      deepStrictEqual(await observe(logs[index]!, time), await observe(model, time))
  }
  const all = await everything(set, logs.at(-1)!)
  deepStrictEqual(
    all,
    all.toSorted((a, b) => a.position - b.position),
  )
  for (const [index, model] of models.entries()) {
    const own = all.filter(({ name }) => name === names[index]).map(({ batch }) => batch)
    deepStrictEqual(
      own.toSorted((a, b) => nextOffset(a) - nextOffset(b)),
      await model.read(model.startOffset),
    )
  }
  await set.compact()
  const resumed = draw(all.length + 1)
  deepStrictEqual(await everything(set, logs.at(-1)!, all[resumed - 1]?.position), all.slice(resumed))
  await set.close()
}

t.test('logs of a set agree with logs in memory through random calls, compactions and crashes', async (t) => {
  const property = fc.property(
    fc.noShrink(fc.iterator(fc.noBias(fc.nat()), { minLength: Infinity })),
    (numbers) => run((below) => (numbers.next().value as number) % below),
  )
  await t.resolves(fc.assert(property, { seed: 1, numRuns: Number(process.env['RUNS'] ?? 12) }))
})

t.test('logs of a set on LevelDB agree with logs in memory through random calls and restarts', async (t) => {
  const random = seededRandom(1)
  await t.resolves(run((below) => random.upTo(below), join(t.testdir(), 'set')))
})
