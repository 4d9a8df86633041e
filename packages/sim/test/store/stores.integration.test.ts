import t from 'tap'
import { applications } from '../../src/runs/run.ts'
import { runScenario, type ScenarioReport } from '../../src/scenario/scenario.ts'

/** Few seeds keep a base from before their migration: it takes a long retention and no purge. */
const restoreBeforeMigration = 1_048
/** Its consumer takes events in batches. */
const withBatches = 1_008
/** A client restarts with a newer version. */
const withClientUpgrade = 21
const runs: ScenarioReport[] = []
for (const seed of [5, 9, withBatches, withClientUpgrade, restoreBeforeMigration])
  runs.push(await runScenario(seed, applications.stores))

t.test('stores lose and repeat nothing under node faults and upgrades', async (t) => {
  const nodes = [
    'commandsAnswered',
    'commandsForwarded',
    'largeChanges',
    'snapshotsLoaded',
    'recordsReadAgain',
  ] as const
  const programs = ['upgrades', 'downgrades', 'newerEvents', 'newerFieldsCarried'] as const
  const events = ['eventsAppended', 'conditionsFailed', 'keysRepeated', 'eventsDelivered'] as const
  const erasure = ['eventsRemoved', 'eventsMasked', 'purgesCompleted', 'readsAfterPurge'] as const
  const entities = ['entitiesDecided', 'entitiesLoaded', 'eventsConsumed', 'consumersTakenOver'] as const
  const options = ['batchesConsumed', 'keysOvertaken', 'deadlinesMet', 'consumersManaged'] as const
  const archive = ['pointsRestored', 'archiveGaps', 'basesExpired', 'bucketFaults'] as const
  const migration = ['restoresBeforeMigration', 'restoresAfterMigration'] as const
  const versions = [
    'clientUpgrades',
    'clientReads',
    'eventsOfNewType',
    'eventsUpcast',
    'eventsUnreadable',
    'readsByNewTag',
  ] as const
  for (const name of [
    ...nodes,
    ...programs,
    ...events,
    ...erasure,
    ...entities,
    ...options,
    ...archive,
    ...migration,
    ...versions,
    'commandsAheadOfMember',
  ] as const)
    t.ok(
      runs.some(({ reach }) => reach[name] > 0),
      name,
    )
})

t.test('a seed gives the same trace with stores, too', async (t) => {
  t.equal((await runScenario(5, applications.stores)).traceHash, runs[0]!.traceHash)
})
