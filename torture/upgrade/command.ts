/**
 * Upgrades three controllers and three brokers from a release to this checkout, one process at a time, under metadata writes and,
 * if the release serves Kafka clients, under a producer and a consumer group:
 *
 *     pnpm torture upgrade --from COMMIT | CHECKOUT [--minutes M] [--seed S] [--json] [--directory DIR]
 *
 * Transactions and KIP-848 groups must be refused while a broker without them is registered, and must work afterwards.
 * Exits with code 1 after any violation, or if one of the two versions never led the mixed quorum.
 */
import { existsSync } from 'node:fs'
import { join, resolve } from 'node:path'
import { freshClone } from '../../release/pack.ts'
import { runCommand } from '../campaign/command.ts'
import { runUnderWrites } from '../cluster/campaign.ts'
import type { Node } from '../cluster/node.ts'
import { hasNewFeatures, offeredTooEarly, useNewFeatures } from './new-features.ts'
import { produceAndConsume } from './records.ts'
import { rollingUpgrade } from './rolling-upgrade.ts'

const binPath = 'packages/server/src/bin.ts'

await runCommand(
  'upgrade',
  async (options) => {
    const { from, minutes } = options
    if (from === undefined) {
      process.stderr.write('--from must name the commit of a release, such as ed1aa57\n')
      process.exit(1)
    }
    using clone = existsSync(join(from, binPath))
      ? undefined
      : freshClone(join(import.meta.dirname, '..', '..'), from)
    const bin = resolve(clone?.root ?? from, binPath)
    const hasKafka = existsSync(resolve(clone?.root ?? from, 'packages/kafka'))
    const result = await runUnderWrites({ ...options, bin, hasKafka }, async (target) => {
      const done = new AbortController()
      const brokers = target.cluster.brokers.flatMap(({ kafkaAddress }) => kafkaAddress ?? [])
      const addsFeatures = hasKafka && !(await hasNewFeatures(brokers[0]!))
      const refusals: string[][] = []
      const whileMixed = async (upgraded: readonly Node[]): Promise<void> => {
        for (const { kafkaAddress } of addsFeatures ? upgraded : [])
          refusals.push(await offeredTooEarly(kafkaAddress!))
      }
      const [counts, records] = await Promise.all([
        rollingUpgrade(target, minutes, whileMixed).finally(() => done.abort()),
        hasKafka ? produceAndConsume(brokers, done.signal) : undefined,
      ])
      if (hasKafka) await useNewFeatures(brokers)
      return { ...counts, records, refusals }
    })
    const { calls, violations, upgraded, oldLeaders, newLeaders, records, refusals } = result
    const tooEarly = refusals.flat()
    const recordViolations = records?.violations ?? []
    for (const violation of [...tooEarly, ...recordViolations.slice(0, 50)]) options.report(violation)
    const outcomes = (outcome: string): number => calls.filter((call) => call.outcome === outcome).length
    const lost = violations.filter(({ rule }) => rule === 'lost').length
    const rows = {
      'processes upgraded': upgraded,
      'mixed quorum led by an old voter': oldLeaders,
      'mixed quorum led by a new voter': newLeaders,
      calls: calls.length,
      acknowledged: outcomes('done'),
      'outcome unknown': outcomes('unknown'),
      'offsets at which nodes were compared': result.images,
      'acknowledged and lost': lost,
      'other violations': violations.length - lost,
      ...(records && {
        'records acknowledged': records.acknowledged,
        'records consumed': records.consumed,
        'records lost, duplicated or reordered': recordViolations.length,
        'upgraded brokers asked for new features': refusals.length,
        'new features offered too early': tooEarly.length,
      }),
    }
    return {
      rows,
      hasViolations: violations.length + recordViolations.length + tooEarly.length > 0,
      isPoor: oldLeaders === 0 || newLeaders === 0,
    }
  },
  ['quorum'],
  1,
)
