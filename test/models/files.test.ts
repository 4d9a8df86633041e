import { seededRandom } from '@quorate/base/testing'
import { drawText } from '@quorate/testkit'
import t, { type Test } from 'tap'
import { noReach } from '../../packages/sim/src/reach.ts'
import { indexPlaceOf, scratchPlaceOf, tablePlaceOf } from '../../packages/sim/src/store/index-disk.ts'
import { scratchPlace } from '../../packages/store/src/api/open/scratch-file.ts'
import type { ScratchFile } from '../../packages/store/src/client/events/spool.ts'
import { directoryPlace } from '../../packages/store/src/event-index/directory-place.ts'
import type { HoldingFiles, ReadAt } from '../../packages/store/src/sorted-files/files.ts'
import { compare, drawBytes, hastyClock } from './compare.ts'

const newHost = () => ({ node: { disk: {} }, clock: hastyClock })
/** It injects no damage. */
const lucky = Object.assign(seededRandom(1), { chance: () => false })

function bytesAt(read: ReadAt, position: number, length: number) {
  const target = new Uint8Array(length)
  read(position, target)
  return target
}

const whole = (files: HoldingFiles, name: string, size: number) =>
  bytesAt((position, target) => files.read(name, position, target), 0, size)

function compareFiles(t: Test, real: () => Promise<unknown>, model: () => Promise<unknown>) {
  return compare<HoldingFiles>(t, {
    real: real as () => Promise<HoldingFiles>,
    model: model as () => Promise<HoldingFiles>,
    // Only the model loses what was not synced.
    async stop(files) {
      for (const name of (await files.list()).keys()) await files.sync(name)
      await files.close()
      t.throws(() => whole(files, 'any', 1), /closed/)
    },
    async draw(random, files) {
      const kind = random.pick([
        'write',
        'write',
        'write',
        'replace',
        'sync',
        'remove',
        'read',
        'hold',
      ] as const)
      const known = [...(await files.list())]
      // The limit is 255 bytes. A name is never a path.
      const fresh = `f${drawText(random, 260).replaceAll('/', '-')}`
      const [name, size] = known.length > 0 && random.chance(0.6) ? random.pick(known) : [fresh, 0]
      const position = random.pick([0, 0, size, random.upTo(size + 9)])
      const bytes = drawBytes(random, 500, 1)
      const length = 1 + random.upTo(size + 2)
      const calls = {
        write: (each: HoldingFiles) => each.write(name, position, bytes),
        replace: (each: HoldingFiles) => each.replace(name, bytes),
        sync: (each: HoldingFiles) => each.sync(name),
        remove: (each: HoldingFiles) => each.remove(name),
        read: (each: HoldingFiles) => bytesAt((at, target) => each.read(name, at, target), position, length),
        async hold(each: HoldingFiles) {
          const { read, release } = each.hold(name)
          try {
            await each.remove(name)
            return bytesAt(read, position, length)
          } finally {
            release()
          }
        },
      }
      return [[kind, name, position, length], calls[kind]]
    },
    contents: async (files) =>
      Object.fromEntries(Array.from(await files.list(), ([name, size]) => [name, whole(files, name, size)])),
  })
}

t.test('the simulated files of an event index respond as those on disk do', async (t) => {
  const [place, host] = [directoryPlace(t.testdir()), newHost()]
  await compareFiles(
    t,
    () => place.open(false, 1),
    () => indexPlaceOf(host, lucky, noReach()).open(false, 1),
  )
})

t.test('the simulated files of disk tables respond as those on disk do', async (t) => {
  const [place, host] = [directoryPlace(t.testdir()), newHost()]
  await compareFiles(
    t,
    () => place.tables.open(),
    () => tablePlaceOf(host, lucky, noReach()).open(),
  )
})

t.test('a simulated scratch file responds as one on disk does', async (t) => {
  const place = scratchPlace(t.testdir())
  await compare<ScratchFile>(t, {
    real: () => place.open(),
    model: () => scratchPlaceOf(newHost(), lucky).open(),
    stop: (file) => file.close(),
    draw(random) {
      const [bytes, position, length] = [drawBytes(random, 500), random.upTo(2_000), random.upTo(500)]
      if (random.chance(0.5)) return [['append', bytes], (file) => file.append(bytes)]
      return [['read', position, length], (file) => file.read(position, length)]
    },
  })
})
