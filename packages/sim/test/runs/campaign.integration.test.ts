import t from 'tap'
import { type ReachName, reachNames } from '../../src/reach.ts'
import { Campaign, type ModeTotals } from '../../src/runs/campaign.ts'
import { checkDeterminism } from '../../src/runs/determinism.ts'
import { modeOf } from '../../src/runs/modes.ts'

const firstSeed = 50
/** Fewer than a quarter of all seeds reach each of these, so thirty may miss it. `pnpm sim --reach` checks them. */
const rare: ReadonlySet<ReachName> = new Set([
  'resignations',
  'gracefulRestarts',
  'clockJumps',
  'corruptReads',
  'misdirectedReads',
  'failedWrites',
  'failedWritesPersisted',
  'installsResumed',
  'pullsFromNextLeader',
  'corruptChunks',
  'snapshotsDamaged',
  'crashesAfterSnapshot',
  'votersAdded',
  'votersRemoved',
  'leadersRemoved',
  'voterChangesUnknown',
  'votersFormatted',
  'joinsCutOff',
  'diskStallResignations',
  'secondQuorums',
  'proposalsLost',
  'readsAtOldLeaders',
])

async function run(seeds: number, jobs: number): Promise<ModeTotals> {
  const [total] = await new Campaign({ modes: [modeOf('registers')], firstSeed, goal: { seeds }, jobs }).run()
  return { ...total!, cpuMs: 0, elapsedMs: 0 }
}

t.test('thirty seeds break no rule, and reach every common situation', async (t) => {
  const result = await run(30, 1)
  t.same(result.failures, [])
  t.equal(result.seeds, 30)
  t.same(
    reachNames.registers.filter((name) => !rare.has(name) && result.reach[name] === 0),
    [],
  )
})

t.test('seeds at the same time come to what they come to one after the other', async (t) => {
  const { hours, ...together } = await run(3, 2)
  const { hours: sameHours, ...alone } = await run(3, 1)
  t.same(together, alone)
  t.ok(Math.abs(hours - sameHours) < 1e-9)
  t.same(alone.failures, [])
})

t.test('the same seed gives the same trace', async (t) => {
  t.same(await checkDeterminism(5, 2), [])
})
