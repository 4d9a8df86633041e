import assert from 'node:assert/strict'
import { join } from 'node:path'
import { setTimeout } from 'node:timers/promises'
import { type Batch, nextOffset } from '@quorate/base'
import { readFile, writeFile } from '../../packages/broker/src/records/storage/files/disk.ts'
import { findGroups } from '../../packages/broker/src/records/storage/files/journal-format.ts'
import { Entry } from '../../packages/broker/src/records/storage/files/layout.ts'
import { SideFile } from '../../packages/broker/src/records/storage/files/side-file.ts'
import { defaultTuning } from '../../packages/broker/src/records/storage/files/tuning.ts'
import { isFiller } from '../../packages/broker/src/records/storage/gaps.ts'
import type { PartitionStorage } from '../../packages/broker/src/records/storage/partition-log.ts'
import { salvageDirectory } from '../../packages/broker/src/records/storage/salvage-storage.ts'
import type { Random } from '../random.ts'
import { type Campaign, openStorage, optionsFor, smallTuning } from './scenario.ts'
import { SimulatedDisk } from './simulated-disk.ts'
import { isSameBatch, readLog } from './verify.ts'
import { newBatches } from './workload.ts'

const path = '/storage'

/** A replica's log. As in Kafka, an offset has one batch in each epoch. */
interface Model {
  readonly name: string
  batches: Batch[]
  /** Also those that were truncated or deleted. */
  readonly written: Batch[]
  epoch: number
}

/**
 * The journal of a killed storage is cut, zeroed, changed or deleted, in a third of the rounds together with its witness. A start must
 * report every loss that any file shows. A salvage must return every batch that is intact anywhere, name all others, and agree with
 * its dry run, which writes nothing.
 */
export const journal: Campaign = async ({ rounds, random }, outcomes) => {
  for (let round = 0; round < rounds; round++) {
    const tuning = { ...smallTuning(random), journalWipeMs: Infinity }
    const models = Array.from({ length: random.between(1, 4) }, (_, index): Model => ({
      name: `t${index}`,
      batches: [],
      written: [],
      epoch: 0,
    }))
    let disk = new SimulatedDisk(random)
    for (let starts = random.between(1, 2); starts > 0; starts--) {
      await using opened = await openStorage(optionsFor(path, tuning, disk))
      await Promise.all(models.map((model) => write(opened.storage, model, random)))
      if (starts === 1) disk = await untilWitnessed(disk).then(() => disk.afterKill())
    }
    const { how, marker } = await damage(disk, random)
    const hasWitness = random.chance(67)
    if (!hasWitness) await disk.remove(join(path, Entry.witness))
    const where = `in round ${round}, after a journal was ${how}`
    const intact = await intactBatches(disk, models, marker)

    const options = optionsFor(path, tuning, disk)
    disk.onChange = () => assert.fail(`a dry run has written ${where}`)
    const dryRun = await salvageDirectory(options, undefined, true)
    disk.onChange = () => undefined
    let isSilent = false
    {
      await using opened = await openStorage(
        random.chance(50) ? options : { ...options, disk: disk.afterKill() },
      )
      const { storage } = opened
      const names = await storage.names()
      for (const { name, batches } of models) {
        const log = names.includes(name) ? await readLog(storage, name) : undefined
        if (log === undefined ? storage.doubt : 'served' in log) continue
        const missing = batches.filter(
          (batch) => !(log && 'batches' in log && log.batches.some((one) => isSameBatch(one, batch))),
        )
        isSilent ||= missing.length > 0
        assert(
          missing.length === 0 || !(hasWitness || missing.some((batch) => intact.inSegments.has(batch))),
          `${name} lost batches silently ${where}`,
        )
      }
    }

    const reports = await salvageDirectory(options, undefined, false)
    const isDamaged = reports.some((report) => report.isDamaged)
    assert.deepEqual(reports, dryRun, `the dry run has other results ${where}`)
    await using opened = await openStorage(optionsFor(path, tuning, disk.afterPowerCut(random)))
    const found = new Map<string, readonly Batch[]>()
    for (const { name } of reports) {
      const log = await readLog(opened.storage, name)
      assert(log !== undefined && 'batches' in log, `${name} is still damaged ${where}`)
      found.set(
        name,
        log.batches.filter((batch) => !isFiller(batch)),
      )
    }
    const unnamed = [...found].flatMap(([name, batches]) => (name.startsWith('unnamed') ? batches : []))
    for (const { name, batches, written } of isSilent ? [] : models) {
      const {
        lost = [],
        endOffset = 0,
        mayHaveLostMore = opened.storage.doubt !== undefined,
      } = reports.find((one) => one.name === name) ?? {}
      const own = found.get(name) ?? []
      for (const batch of own)
        assert(
          written.some((one) => isSameBatch(one, batch)),
          `${name} has a wrong batch ${where}`,
        )
      for (const batch of batches) {
        if ([...own, ...unnamed].some((one) => isSameBatch(one, batch))) continue
        const offset = batch.baseOffset
        assert(
          !intact.inSegments.has(batch) && !intact.inJournal.has(batch),
          `${name} lost the intact offset ${offset} ${where}`,
        )
        // A truncation that is lost together with all that followed it leaves the older batches in place.
        const isReplaced = own.some((one) => one.epoch < batch.epoch && nextOffset(one) > offset)
        const isNamed =
          lost.some(({ from, to }) => from <= offset && offset < to) ||
          (mayHaveLostMore && (offset >= endOffset || isReplaced))
        assert(isNamed, `${name} lost offset ${offset} without naming it ${where}`)
        outcomes.add('batches named as lost')
      }
      outcomes.add('batches returned', own.length)
    }
    outcomes.add(
      `${how}: ${isSilent ? 'no file shows the loss without the witness' : isDamaged ? 'salvaged' : 'whole'}`,
    )
  }
}

async function write(storage: PartitionStorage, model: Model, random: Random): Promise<void> {
  const log = await storage.open(model.name)
  for (let steps = random.between(1, 40); steps > 0; steps--) {
    const { batches } = model
    const kind = batches.length > 2 ? random.between(1, 20) : 0
    if (kind === 1) {
      model.batches = batches.slice(random.between(1, batches.length - 1))
      await log.setStartOffset(model.batches[0]!.baseOffset)
    } else if (kind === 2) {
      model.batches = batches.slice(0, -random.between(1, Math.min(5, batches.length - 1)))
      model.epoch++
      await log.write({ truncateTo: nextOffset(model.batches.at(-1)!) })
    } else {
      const added = newBatches(log.endOffset, (model.epoch += Number(random.chance(5))), random)
      await log.write({ batches: added })
      model.batches.push(...added)
      model.written.push(...added)
    }
  }
  await log.close()
}

/** No acknowledgement waits for the witness, which takes a few milliseconds. */
async function untilWitnessed(disk: SimulatedDisk): Promise<void> {
  await setTimeout(2 * defaultTuning.witnessMs)
  for (let turns = 0; turns < 5; turns++) await setTimeout(1).then(() => disk.syncDirectory(path))
}

async function damage(disk: SimulatedDisk, random: Random): Promise<{ how: string; marker: Buffer }> {
  const paths = Entry.journals.map((name) => join(path, name))
  const files = await Promise.all(paths.map(async (file) => (await readFile(disk, file))!))
  const marker = Buffer.from(files[0]!.subarray(0, 8))
  const index = files[1]!.includes(marker) ? random.between(0, 1) : 0
  const bytes = files[index]!
  const used = bytes.findLastIndex((byte) => byte !== 0)
  const at = random.between(random.pick([0, Math.max(0, used - 3_000)]), used)
  const how = random.pick([
    'cut',
    'zeroed to its end',
    'zeroed in one sector',
    'changed in one bit',
    'deleted',
  ])
  if (how === 'deleted') for (const file of random.pick([paths, [paths[index]!]])) await disk.remove(file)
  else {
    if (how === 'changed in one bit') bytes[at]! ^= 1 << random.between(0, 7)
    else bytes.fill(0, at, how === 'zeroed in one sector' ? Math.min(at + 512, bytes.length) : undefined)
    await writeFile(disk, paths[index]!, [how === 'cut' ? bytes.subarray(0, at) : bytes])
  }
  return { how, marker }
}

/** The batches that are intact in a segment whose side file has them too, and those in an intact change of the journal. */
async function intactBatches(
  disk: SimulatedDisk,
  models: readonly Model[],
  marker: Buffer,
): Promise<{ inSegments: Set<Batch>; inJournal: Set<Batch> }> {
  const [inSegments, inJournal] = [new Set<Batch>(), new Set<Batch>()]
  const journaled: Batch[] = []
  for (const name of Entry.journals)
    for (const { changes } of findGroups(
      (await readFile(disk, join(path, name))) ?? Buffer.alloc(0),
      marker,
      0,
    ))
      journaled.push(...changes.flatMap(({ batches }) => batches))
  for (const { name, batches } of models) {
    for (const batch of batches) if (journaled.some((one) => isSameBatch(one, batch))) inJournal.add(batch)
    for (const entry of await disk.list(join(path, name)).catch(() => [])) {
      if (!entry.name.endsWith('.log')) continue
      const file = join(path, name, entry.name)
      const side = new SideFile()
      side.extend(0, (await readFile(disk, file.replace(/log$/, 'side'))) ?? Buffer.alloc(0))
      const bytes = (await readFile(disk, file))!.subarray(0, side.describedBytes)
      for (const batch of batches) if (bytes.includes(Buffer.from(batch.payload))) inSegments.add(batch)
    }
  }
  return { inSegments, inJournal }
}
