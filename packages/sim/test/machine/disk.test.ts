import { manualClock, seededRandom } from '@quorate/base/testing'
import t from 'tap'
import { Disk } from '../../src/machine/disk.ts'
import type { NodeClock } from '../../src/machine/node-clock.ts'
import { noReach } from '../../src/reach.ts'

t.test(
  'a write after a failed one is not expected on the disk, even if the failed one was stored',
  async (t) => {
    const [clock, reach, violations] = [manualClock(), noReach(), [] as Error[]]
    const ignore = () => undefined
    const disk: Disk = new Disk({
      random: Object.assign(seededRandom(1), { chance: () => true }),
      reach,
      speed: () => ({ minSyncMs: 1, maxSyncMs: 1 }),
      nowMs: () => clock.now(),
      firstVoters: [],
      watch: {
        onCut: ignore,
        onAppended: ignore,
        onDurable: ignore,
        onSnapshot: ignore,
        onInstall: () => disk.durable,
        onViolation: (violation) => void violations.push(violation),
      },
    })
    const { log } = await clock.settle(disk.open(clock as unknown as NodeClock))
    disk.failNextWrite()
    for (const baseOffset of [0, 1]) {
      const batch = {
        baseOffset,
        count: 1,
        epoch: 1,
        timestampMs: 0,
        attributes: 0,
        payload: Uint8Array.of(1),
      }
      await t.rejects(clock.settle(log.write({ batches: [batch] })), { code: 'LOG_FAILED' })
    }
    disk.crash()
    t.equal(disk.durable.endOffset, 1)
    t.same(violations, [])
  },
)
