import assert from 'node:assert/strict'
import { errorCode } from '@quorate/base'
import { salvageDirectory } from '../../packages/broker/src/records/storage/salvage-storage.ts'
import {
  type Campaign,
  countingCloses,
  newSlots,
  openStorage,
  optionsFor,
  runSlots,
  smallTuning,
} from './scenario.ts'
import { SimulatedDisk } from './simulated-disk.ts'
import { verifySlots } from './verify.ts'

const path = '/storage'
const files = { segment: /\.(log|side)$/, journal: /journal-/, catalog: /catalog/ }

/**
 * One sync fails and drops its pages. The workload continues for as long as the storage lets it, and in half of the rounds after a
 * restart that still finds those pages in the cache. Then the power goes. Nothing may be lost, and a salvage must find no damage.
 */
export const failedSync: Campaign = async ({ rounds, random }, outcomes) => {
  for (let round = 0; round < rounds; round++) {
    const [disk, slots, tuning] = [new SimulatedDisk(random), newSlots(random), smallTuning(random)]
    const [kind, pattern] = random.pick(Object.entries(files))
    const code = random.pick(['ENOSPC', 'EDQUOT', 'EIO'])
    let syncsLeft = random.between(1, kind === 'catalog' ? 4 : 30)
    {
      await using opened = await openStorage(countingCloses(optionsFor(path, tuning, disk), outcomes))
      disk.syncFault = (file) => (pattern.test(file) && --syncsLeft === 0 ? code : undefined)
      for (let turns = 0; turns < 6; turns++)
        try {
          await runSlots(opened.storage, slots, 15, random)
        } catch (error) {
          if (errorCode(error) === 'LOG_FAILED') break
          if (errorCode(error) !== 'LOG_DISK_FULL') throw error
        }
    }
    disk.syncFault = () => undefined
    let cut = disk.afterPowerCut(random)
    if (random.chance(50)) {
      await using opened = await openStorage(optionsFor(path, tuning, disk))
      await verifySlots(opened.storage, slots, true)
      // A log that stays idle is checkpointed as the first process left it.
      const busy = slots.slice(0, random.between(1, slots.length))
      await runSlots(opened.storage, busy, random.between(0, 15), random)
      cut = disk.afterPowerCut(random)
    }
    const options = optionsFor(path, tuning, cut)
    const damaged = (await salvageDirectory(options, undefined, random.chance(50))).filter(
      ({ isDamaged }) => isDamaged,
    )
    assert.deepEqual(damaged, [], `a salvage found damage after ${code} for a ${kind}`)
    await using opened = await openStorage(options)
    await verifySlots(opened.storage, slots, true)
    outcomes.add(
      syncsLeft > 0 ? 'whole, with too few syncs for a failure' : `whole after a failed sync of a ${kind}`,
    )
  }
}
