import assert from 'node:assert/strict'
import { join } from 'node:path'
import { setTimeout } from 'node:timers/promises'
import { writeFile } from '../../packages/broker/src/records/storage/files/disk.ts'
import type { FileStorageOptions } from '../../packages/broker/src/records/storage/files/file-storage.ts'
import type { Random } from '../random.ts'
import {
  type Campaign,
  countingCloses,
  newSlots,
  oldStorage,
  openStorage,
  optionsFor,
  runSlots,
  smallTuning,
  totalSteps,
} from './scenario.ts'
import { SimulatedDisk } from './simulated-disk.ts'
import { verifySlots } from './verify.ts'
import type { Slot } from './workload.ts'

/** A disk after a power cut, and what had been acknowledged before it. */
interface Cut {
  readonly disk: SimulatedDisk
  readonly slots: Slot[]
}

const cutsOfOneRun = 10
const generations = 4

/**
 * The power goes while a storage on a simulated disk opens, migrates, is written to or closes. The next run continues from one of
 * the cuts. A migration reads a real LevelDB, of which the simulated disk has only the name.
 */
export const powerCut: Campaign = async ({ rounds, random, directory }, outcomes) => {
  const old = await oldStorage(directory, random)
  const { path } = old
  let start: Cut | undefined
  for (let [done, run] = [0, 0]; done < rounds; run++) {
    const isMigration = run % (generations + 1) === 0
    if (isMigration || run % (2 * generations + 2) === 1)
      start = { disk: new SimulatedDisk(random), slots: isMigration ? old.slots() : newSlots(random) }
    if (isMigration) {
      await start!.disk.makeDirectory(join(path, 'leveldb'))
      await writeFile(start!.disk, join(path, 'high-water'), [])
      await start!.disk.syncDirectory(path)
    }
    const tuning = smallTuning(random)
    const options = countingCloses(optionsFor(path, tuning, start!.disk), outcomes)
    const cuts = await cutsOf(start!, options, isMigration ? 0 : random.between(0, 60), random)
    outcomes.add('acknowledged changes', totalSteps(start!.slots) - totalSteps(cuts.before))
    for (const cut of cuts.all.slice(0, rounds - done)) {
      // The storage is opened on a copy, so that the next run meets the cut as it was.
      await using opened = await openStorage(optionsFor(path, tuning, cut.disk.afterPowerCut(random)))
      await verifySlots(opened.storage, cut.slots, true)
      outcomes.add(isMigration ? 'whole after a cut during the migration' : 'whole')
      done++
      start = cut
    }
  }
}

/** Runs a workload, and picks some of its moments with equal probability, and the moment after its close. */
async function cutsOf(
  { disk, slots }: Cut,
  options: FileStorageOptions,
  steps: number,
  random: Random,
): Promise<{ all: Cut[]; before: Slot[] }> {
  const before = slots.map((slot) => slot.copy())
  const all: Cut[] = []
  let moments = 0
  disk.onChange = () => {
    const index = moments < cutsOfOneRun ? moments : random.between(0, moments)
    moments++
    if (index < cutsOfOneRun)
      all[index] = { disk: disk.afterPowerCut(random), slots: slots.map((slot) => slot.copy()) }
  }
  {
    await using opened = await openStorage(options)
    await runSlots(opened.storage, slots, steps, random)
  }
  // A read-ahead can outlast the storage, and closes its file when it ends.
  for (let waits = 0; waits < 5_000 && disk.openFiles > 0; waits++) await setTimeout(1)
  assert.equal(disk.openFiles, 0, 'a closed storage has open files')
  all.unshift({ disk: disk.afterPowerCut(random), slots: slots.map((slot) => slot.copy()) })
  return { all, before }
}
