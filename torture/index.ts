/** `pnpm torture NAME`: injects faults under a package, and counts what was lost. docs/reference/campaigns.md describes each campaign. */
import { aging } from './aging/command.ts'
import { backup } from './backup/command.ts'
import { cluster } from './cluster/command.ts'
import { clusterScenarios } from './cluster/scenarios/command.ts'
import { deadlines } from './consumers/deadlines.ts'
import { consumerUpgrade } from './consumers/upgrade.ts'
import { coordination } from './coordination/command.ts'
import { diagnosis } from './diagnosis/command.ts'
import { erasure, shedding } from './erasure/command.ts'
import { events, eventsRewrite, eventsTransfer, eventsVersions } from './events/command.ts'
import { fleet } from './fleet/command.ts'
import { kafka, kafkaDamagedJournal, kafkaPowerCuts, kafkaTransactions } from './kafka/command.ts'
import { kafkaCompacted } from './kafka/compacted/command.ts'
import { kafkaManyIds } from './kafka/many-ids.ts'
import { kafkaManyPartitions } from './kafka/many-partitions/command.ts'
import { kafkaOverload } from './kafka/overload/command.ts'
import { kafkaThrottledMove } from './kafka/throttled-move.ts'
import { log } from './log/command.ts'
import { memory } from './memory/command.ts'
import { migration } from './migration/command.ts'
import { migrationRolling } from './migration/rolling-command.ts'
import { net } from './net/command.ts'
import { partitions } from './partitions/command.ts'
import { quorum } from './quorum/command.ts'
import { quorumOnLevel } from './quorum/on-level.ts'
import { main } from './runner/run.ts'
import { service, serviceMailOutage } from './service/command.ts'
import { store } from './store/command.ts'
import { tables, tablesLarge } from './tables/command.ts'
import { upgrade } from './upgrade/command.ts'
import { storeUpgrade } from './upgrade/store.ts'

await main('pnpm torture', [
  log,
  partitions,
  quorum,
  quorumOnLevel,
  store,
  service,
  serviceMailOutage,
  diagnosis,
  deadlines,
  storeUpgrade,
  consumerUpgrade,
  coordination,
  fleet,
  cluster,
  clusterScenarios,
  upgrade,
  net,
  kafka,
  kafkaTransactions,
  kafkaOverload,
  kafkaCompacted,
  kafkaManyPartitions,
  kafkaManyIds,
  kafkaDamagedJournal,
  kafkaPowerCuts,
  kafkaThrottledMove,
  events,
  eventsVersions,
  eventsRewrite,
  eventsTransfer,
  erasure,
  shedding,
  tables,
  tablesLarge,
  backup,
  migration,
  migrationRolling,
  memory,
  aging,
])
