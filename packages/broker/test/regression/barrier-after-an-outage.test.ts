import { silentLogger } from '@quorate/base'
import { manualClock } from '@quorate/base/testing'
import t from 'tap'
import { ReaderProgress } from '../../src/lifecycle/reader-progress.ts'

const never = () => new Promise<never>(() => undefined)

t.test(
  'a broker gives up for a lagging image half a session after the first overdue heartbeat',
  async (t) => {
    const clock = manualClock()
    const warnings: string[] = []
    const progress = new ReaderProgress({
      reached: never,
      barrier: never,
      toleratesFailures: () => false,
      blocksPartitions: () => false,
      clock,
      logger: { ...silentLogger, warn: (_: object, message?: string) => void warnings.push(message!) },
    })
    void progress.caughtUp(undefined, 'fenced')
    const wishes = []
    for (const ms of [20_000, 4_000, 500]) {
      await clock.advance(ms)
      wishes.push(progress.wantsFence(9_000))
    }
    progress.close()
    t.same(wishes, [false, false, true])
    t.match(warnings, [/its lagging copy of the metadata/])
  },
)
