import { manualClock } from '@quorate/base/testing'
import { openMemoryLog } from '@quorate/log/memory'
import { localOrdering } from '@quorate/store/internal'
import t from 'tap'
import { joinCluster } from '../src/index.ts'

const [minute, day] = [60_000, 86_400_000]

t.test("claims for tomorrow do not displace today's run, and are reported without a logger", async (t) => {
  const warnings = t.capture(process, 'emitWarning')
  const clock = manualClock()
  await using cluster = await joinCluster({
    log: localOrdering({ log: await openMemoryLog({ clock }), clock }),
    clock,
  })
  const today = clock.wallTime()
  const claim = (dueAt: number): Promise<boolean> => cluster.claimRun('report', dueAt)

  t.equal(await claim(today + 1_000), true)
  t.same(warnings.args(), [], 'a small lead is normal')
  const granted: boolean[] = []
  for (let i = 0; i < 300; i++) granted.push(await claim(today + day + i * minute))
  t.equal(granted.filter(Boolean).length, 255, 'future claims are limited')
  t.match(warnings.args(), { length: 1, 0: [/leader's clock/, { code: 'COORDINATION_CLOCK_SKEW' }] })

  for (let i = 20; i >= 0; i--) t.equal(await claim(today - i * minute), true)
  for (const dueAt of [today, today - 20 * minute, today + day]) t.equal(await claim(dueAt), false)
})
