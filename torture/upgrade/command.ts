import { join } from 'node:path'
import { checkoutOf, fromFlag } from '../campaign/checkout.ts'
import { clusterFlags } from '../campaign/options.ts'
import { saveViolations } from '../campaign/violations.ts'
import { runUnderWrites } from '../cluster/campaign.ts'
import { defineCampaign } from '../runner/campaign.ts'
import { integer, positive, toggle, UsageError } from '../runner/flags.ts'
import { useNewFeatures } from './new-features.ts'
import { produceAndConsume } from './records.ts'
import { rollingUpgrade } from './rolling-upgrade.ts'

export const upgrade = defineCampaign({
  name: 'upgrade',
  help: `Upgrades three controllers and three brokers from the last release to this checkout, one process at a time.
Clients write metadata, produce and consume. Transactions and KIP-848 groups must work afterwards. It also fails if one of
the two versions never led the mixed quorum.`,
  flags: {
    ...clusterFlags,
    nodes: integer(3, 'controllers, and as many brokers'),
    minutes: positive(1, 'how long the upgrade takes'),
    from: fromFlag(undefined),
    pipelined: toggle('the upgraded nodes set `pipelinesFetches`'),
  },
  async run(options) {
    const { from, directory } = options
    if (from === undefined) throw new UsageError('--from must name the commit of a release, such as 999d093f')
    using old = checkoutOf(from)
    const bin = join(old.root, 'packages/server/src/bin.ts')
    const result = await runUnderWrites({ ...options, bin, hasKafka: true }, async (target) => {
      const done = new AbortController()
      const brokers = target.cluster.brokers.flatMap(({ kafkaAddress }) => kafkaAddress ?? [])
      const [counts, records] = await Promise.all([
        rollingUpgrade(target, options).finally(() => done.abort()),
        produceAndConsume(brokers, done.signal),
      ])
      await useNewFeatures(brokers)
      return { ...counts, records }
    })
    const { calls, violations, upgraded, oldLeaders, newLeaders, records } = result
    const recordViolations = records.violations
    const outcomes = (outcome: string): number => calls.filter((call) => call.outcome === outcome).length
    const lost = violations.filter(({ rule }) => rule === 'lost').length
    const figures = {
      'processes upgraded': upgraded,
      'mixed quorum led by an old voter': oldLeaders,
      'mixed quorum led by a new voter': newLeaders,
      calls: calls.length,
      acknowledged: outcomes('done'),
      'outcome unknown': outcomes('unknown'),
      'offsets at which nodes were compared': result.images,
      'acknowledged and lost': lost,
      'other violations': violations.length - lost,
      'records acknowledged': records.acknowledged,
      'records consumed': records.consumed,
      'records lost, duplicated or reordered': recordViolations.length,
    }
    const lines = [
      ...saveViolations(directory, violations, (violation) => violation.calls ?? []),
      ...recordViolations,
    ]
    if (oldLeaders === 0 || newLeaders === 0) lines.push('one of the two versions never led the mixed quorum')
    return { figures, violations: lines }
  },
})
