import { seededRandom } from '@quorate/base/testing'
import { drawText } from '@quorate/testkit'
import t from 'tap'
import { type Disk, openDisk } from '../../../src/server/disk.ts'
import { lockDisk } from '../disk.ts'

/** Servers start and stop on one disk, also while another holds it. @returns what each start has found */
async function startsOn(open: () => Promise<Disk>, seed: number) {
  const random = seededRandom(seed)
  const found = []
  let holder: Disk | undefined
  for (let step = 0; step < 40; step++) {
    if (holder === undefined || random.chance(0.3)) {
      const opened = await open().catch((error) => error.code as string)
      found.push(typeof opened === 'string' ? opened : opened.label)
      if (typeof opened !== 'string') holder = opened
    } else if (step > 3 && random.chance(0.4)) {
      await holder.writeLabel({
        directoryId: drawText(random, 249, 1),
        brokerId: random.upTo(2 ** 31),
        clusterId: drawText(random, 1_000, 1),
        restoredAt: random.pick([0, Number.MAX_SAFE_INTEGER]),
        storeId: random.pick([undefined, drawText(random, 100, 1)]),
      })
    } else {
      await holder.close()
      holder = undefined
    }
  }
  await holder?.close()
  return found
}

for (let seed = 1; seed <= 3; seed++)
  t.test(`the simulator's label and lock behave as the files do, with seed ${seed}`, async (t) => {
    const path = t.testdir()
    const model = { replicas: new Map() }
    const real = await startsOn(() => openDisk(path), seed)
    t.strictSame(await startsOn(() => lockDisk(model), seed), real)
    t.equal(new Set(real.map((one) => typeof one)).size, 3, 'it meets an empty disk, a lock and a label')
  })
