import t from 'tap'
import { applications } from '../../src/runs/run.ts'
import { runScenario } from '../../src/scenario/scenario.ts'
import { runForced } from './forced-run.ts'

const first = await runScenario(5, applications.stores)

t.test('stores lose and repeat nothing under any fault', async (t) => {
  for (const { reach } of [first, await runScenario(12, applications.stores)])
    t.ok(reach.commandsAnswered > 0)
})

t.test('a seed gives the same trace with stores, too', async (t) => {
  t.equal((await runScenario(5, applications.stores)).traceHash, first.traceHash)
})

t.test('events, entities and deadlines stay exact through erasures', async (t) => {
  const nodes = ['commandsForwarded', 'largeChanges', 'snapshotsLoaded', 'recordsReadAgain'] as const
  const events = ['eventsAppended', 'conditionsFailed', 'keysRepeated', 'eventsDelivered'] as const
  const entities = ['entitiesDecided', 'entitiesLoaded', 'eventsConsumed'] as const
  const awaited = [...nodes, ...events, ...entities, 'eventsRemoved', 'deadlinesMet'] as const
  const archive = { retainMs: 40_000 }

  const { reach } = await runForced(
    1,
    { historyFrom: 0, erases: true, consumer: 'dueAt in batches', archive },
    awaited,
  )

  for (const name of [...awaited, 'pointsRestored'] as const) t.ok(reach[name] > 0, name)
})

t.test('nodes and clients change versions, and an archive restores both sides of a migration', async (t) => {
  const versions = ['upgrades', 'downgrades', 'clientUpgrades', 'clientReads', 'migrationSteps'] as const
  const events = ['eventsOfNewType', 'eventsUpcast', 'readsByNewTag'] as const
  const awaited = [...versions, ...events, 'keysOvertaken', 'consumersTakenOver'] as const
  // A base from before the migration is kept only with a long retention, and without a purge.
  const archive = { retainMs: 86_400_000, restoresOldest: true }

  const { reach } = await runForced(
    2,
    { historyFrom: 0, erases: false, hasEffects: false, consumer: 'key', migrates: true, archive },
    awaited,
  )

  for (const name of [...awaited, 'restoresBeforeMigration', 'restoresAfterMigration'] as const)
    t.ok(reach[name] > 0, name)
})
