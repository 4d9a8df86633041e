import t from 'tap'
import { noReach, reachNames } from '../../src/reach.ts'
import { failureLines, progressLine, tableLines } from '../../src/runs/campaign-report.ts'
import { Campaign, type CampaignGoal } from '../../src/runs/campaign.ts'
import { allModes, type Mode, modeOf } from '../../src/runs/modes.ts'
import type { SeedReply, SeedRequest } from '../../src/runs/seed-process.ts'

/** A seed of stores takes ten seconds, and any other takes one. Seed 2 fails. */
function campaignOf(modes: readonly Mode[], goal: CampaignGoal, onSeed?: (seed: number) => void): Campaign {
  let nowMs = 0
  const run = async ({ seed, application }: SeedRequest): Promise<SeedReply> => {
    const cpuMs = application === 'stores' ? 10_000 : 1_000
    nowMs += cpuMs
    onSeed?.(seed)
    const result =
      seed === 2 ? { seed, message: 'hangs' } : { seed, events: 10, virtualMs: 3_600_000, reach: noReach() }
    return { result, cpuMs, isReusable: true }
  }
  return new Campaign({
    modes,
    goal,
    firstSeed: 1,
    clock: { now: () => nowMs },
    openRunner: () => ({ run, kill: () => undefined }),
  })
}

t.test('modes get equal time, and continue after a failure', async (t) => {
  const totals = await campaignOf([modeOf('registers'), modeOf('stores')], { minutes: 1 }).run()
  t.same(
    tableLines(totals).map((line) => line.replaceAll(/ +/g, ' ')),
    [
      'mode seeds events cluster-hours CPU seconds violations',
      'raft 30 290 29.0 30 1',
      'store 3 20 2.0 30 1',
    ],
  )
})

t.test('every mode runs a seed, however short the time is', async (t) => {
  const totals = await campaignOf(allModes, { minutes: 0.001 }).run()
  t.same(new Set(totals.map(({ mode }) => mode.name)), new Set(Object.keys(reachNames)))
  t.ok(totals.every(({ seeds }) => seeds === 1))
  t.same(failureLines(totals), [])
  t.equal(failureLines(totals, 1)[0], 'raft: elections happened fewer than 1 times')
})

t.test('each failure has the command that replays it', async (t) => {
  const modes = [modeOf('registers'), modeOf('brokers'), modeOf('records', 'lone-broker')]
  t.same(failureLines(await campaignOf(modes, { hours: 2 }).run()), [
    'pnpm sim --seed 2',
    'pnpm sim --cluster --seed 2',
    'pnpm sim --records --partition lone-broker --seed 2',
  ])
})

t.test('a stopped campaign keeps its totals, and its running seed is not a failure', async (t) => {
  const campaign = campaignOf([modeOf('fleet')], { seeds: 5 }, (seed) => {
    if (seed === 2) campaign.stop()
  })
  t.equal(
    progressLine(await campaign.run(), campaign.elapsedMs),
    '2 s: 1 seeds, 0 failed; unfinished: fleet 2',
  )
})
