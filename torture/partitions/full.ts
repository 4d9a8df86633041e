import { rmSync } from 'node:fs'
import { join } from 'node:path'
import { errorCode } from '@quorate/base'
import { openLogSet } from '@quorate/log'
import { until } from '@quorate/testkit'
import type { PartitionStorage } from '../../packages/broker/src/records/storage/partition-log.ts'
import { smallDisks } from '../log/small-disk.ts'
import {
  type Campaign,
  countingCloses,
  newSlots,
  oldStorage,
  openStorage,
  optionsFor,
  runSlots,
  smallTuning,
} from './scenario.ts'
import { verifySlots } from './verify.ts'
import type { Slot } from './workload.ts'

/**
 * Another file fills the disk, down to its last byte in half of the rounds. A refused change must leave nothing, and reads,
 * deletions and a restart must work. Writes must resume when there is room.
 */
export const full: Campaign = async ({ rounds, random, directory }, outcomes) => {
  const old = await oldStorage(directory, random)
  // At its first start, LevelDB needs room to turn its write-ahead log into a table. No release can open it without that.
  await (await openLogSet({ path: old.path })).close()
  const disks = smallDisks(directory, -40)
  using _disks = { [Symbol.dispose]: () => disks.forEach((one) => one.remove()) }
  const disk = disks.find(({ name }) => name === 'disk')
  if (disk === undefined) throw new Error('the full-disk campaign needs root, to mount a tmpfs')
  const path = join(disk.folder, 'storage')
  const fill = (bytes: number): void => (disk.free(0), disk.fill(0, bytes))
  const untilRefused = (storage: PartitionStorage, slots: readonly Slot[], steps: number): Promise<boolean> =>
    runSlots(storage, slots, steps, random).then(
      () => false,
      (error: unknown) => errorCode(error) === 'LOG_DISK_FULL' || Promise.reject(error as Error),
    )

  for (let round = 0; round < rounds; round++) {
    disk.free(0)
    rmSync(path, { recursive: true, force: true })
    const isMigration = round % 5 === 0
    const slots = isMigration ? old.copyTo(path) : newSlots(random)
    const options = countingCloses(
      optionsFor(path, smallTuning(random), undefined, random.pick([0, 100_000])),
      outcomes,
    )
    // With this little room, only the measurement keeps a migration from starting. Without it, the migration meets the full disk.
    if (isMigration) {
      fill(random.between(100_000, 500_000))
      const blind = { ...options.disk, space: async () => ({ freeBytes: 2 ** 40 }) }
      await using opened = await openStorage(random.chance(50) ? options : { ...options, disk: blind })
      await verifySlots(opened.storage, slots, false)
      outcomes.add(
        opened.storage.rename ? 'migrated with little room' : 'stayed in LevelDB, and migrated later',
      )
      disk.free(0)
    }
    {
      await using opened = await openStorage(options)
      const { storage } = opened
      await runSlots(storage, slots, random.between(5, 60), random)
      const ballast = await storage.open('ballast')
      const batch = {
        baseOffset: 0,
        count: 1,
        epoch: 0,
        timestampMs: 0,
        attributes: 0,
        payload: Buffer.alloc(200_000, 1),
      }
      await ballast.write({ batches: [batch] })
      await ballast.close()
      fill(random.chance(50) ? 0 : random.between(0, 200_000))
      while (!(await untilRefused(storage, slots, 20))) fill(0)
      fill(0)
      await storage.delete('ballast')
      await verifySlots(storage, slots, false)
      if (random.chance(50)) {
        disk.free(0)
        await until(async () => !(await untilRefused(storage, slots, 5)))
      }
      fill(0)
    }
    {
      fill(0)
      await using opened = await openStorage(options)
      await verifySlots(opened.storage, slots, false)
      disk.free(0)
      await until(async () => !(await untilRefused(opened.storage, slots, 20)))
    }
    await using opened = await openStorage(options)
    await verifySlots(opened.storage, slots, false)
    outcomes.add('whole')
  }
}
