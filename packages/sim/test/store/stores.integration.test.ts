import t from 'tap'
import { checkDeterminism } from '../../src/runs/determinism.ts'
import { applications } from '../../src/runs/run.ts'
import { runScenario, type ScenarioReport } from '../../src/scenario/scenario.ts'

t.test('stores lose and repeat nothing under node faults and upgrades', async (t) => {
  const runs: ScenarioReport[] = []
  for (const seed of [1, 74, 88, 197, 216, 231, 252, 309, 315, 419, 453])
    runs.push(await runScenario(seed, applications.stores))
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
  const migration = ['restoresAfterMigration'] as const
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
    'causesNamed',
    'spareVotersStopped',
  ] as const)
    t.ok(
      runs.some(({ reach }) => reach[name] > 0),
      name,
    )
})

t.test('a node that gets a snapshot from before a purge does not call its history incomplete', async (t) => {
  await t.resolves(runScenario(497_583_616, applications.stores))
})

t.test('a seed gives the same trace with stores, too', async (t) => {
  t.same(await checkDeterminism(11, 1, 'stores'), [])
})
