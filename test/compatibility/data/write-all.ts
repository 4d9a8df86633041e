/** Writes every fixture, and the contents that this checkout reads from it, to the directory given as the argument. */
import { cpSync, globSync, mkdirSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { abandonedStop } from './abandoned-stop.ts'
import { abstention } from './abstention.ts'
import { addresses } from './addresses.ts'
import {
  archive,
  archiveJump,
  archiveLineages,
  archiveOverlap,
  archiveSpans,
  encryptedArchive,
  forkedArchive,
} from './archives.ts'
import { balancerAtRest, balancerRepair, balancerRows } from './balancer.ts'
import { consumerFailures, consumerTrial } from './consumer-failures.ts'
import { consumerOptions } from './consumer-options.ts'
import { consumers } from './consumers.ts'
import { coveringIndex } from './covering-index.ts'
import { diskTables } from './disk-tables.ts'
import { replicasInDoubt } from './doubt.ts'
import {
  etcd,
  etcdId,
  postgresql,
  postgresqlDiskTables,
  postgresqlHistory,
  postgresqlId,
  postgresqlSpans,
} from './engines.ts'
import { keptOutcomes, keptTags, overtakenConsumers, residue, sweeps } from './erasures.ts'
import { eventLines } from './event-lines.ts'
import { fieldTypes } from './field-types.ts'
import { toJson } from './fixture.ts'
import { firstLoad } from './first-load.ts'
import { fleets } from './fleets.ts'
import { continuedIndex, history, historyBackup } from './histories.ts'
import { log, logSet, mergedLogs, raft } from './logs.ts'
import { node } from './node.ts'
import { packedChecks } from './packed-checks.ts'
import { packedTypes } from './packed-types.ts'
import { partitions } from './partitions.ts'
import { retargetedReassignment } from './reassignment.ts'
import { replicatedShards } from './replicated-shards.ts'
import { awaitedResumePoint } from './resume-point.ts'
import { afterPurge, beforePurge, duringPurge, shedding, storedTags } from './rewrites.ts'
import { shardTables } from './shard-tables.ts'
import { emptyReplicas, shardServers } from './shards.ts'
import { backup, coordination, migrated, store } from './stores.ts'
import { tableLayout } from './table-layout.ts'
import { ownTakeover } from './takeover.ts'
import { transactions } from './transactions.ts'
import { witness } from './witness.ts'

const fixtures = {
  log,
  'log-set': logSet,
  raft,
  store,
  backup,
  migrated,
  coordination,
  node,
  partitions,
  postgresql,
  etcd,
  history,
  'history-backup': historyBackup,
  'postgresql-history': postgresqlHistory,
  transactions,
  'continued-index': continuedIndex,
  'stored-tags': storedTags,
  'before-purge': beforePurge,
  'during-purge': duringPurge,
  'after-purge': afterPurge,
  shedding,
  consumers,
  'disk-tables': diskTables,
  'postgresql-disk-tables': postgresqlDiskTables,
  'event-lines': eventLines,
  witness,
  archive,
  'encrypted-archive': encryptedArchive,
  'archive-lineages': archiveLineages,
  'consumer-options': consumerOptions,
  sweeps,
  'kept-outcomes': keptOutcomes,
  residue,
  'table-layout': tableLayout,
  'replicas-in-doubt': replicasInDoubt,
  fleets,
  addresses,
  'covering-index': coveringIndex,
  'forked-archive': forkedArchive,
  'archive-overlap': archiveOverlap,
  'consumer-failures': consumerFailures,
  'consumer-trial': consumerTrial,
  'kept-tags': keptTags,
  'overtaken-consumers': overtakenConsumers,
  'merged-logs': mergedLogs,
  abstention,
  'abandoned-stop': abandonedStop,
  'archive-spans': archiveSpans,
  'postgresql-spans': postgresqlSpans,
  'awaited-resume-point': awaitedResumePoint,
  'retargeted-reassignment': retargetedReassignment,
  'archive-jump': archiveJump,
  'packed-types': packedTypes,
  'first-load': firstLoad,
  'postgresql-id': postgresqlId,
  'etcd-id': etcdId,
  'packed-checks': packedChecks,
  'empty-replicas': emptyReplicas,
  'balancer-rows': balancerRows,
  'shard-servers': shardServers,
  'replicated-shards': replicatedShards,
  'balancer-repair': balancerRepair,
  'balancer-at-rest': balancerAtRest,
  'own-takeover': ownTakeover,
  'shard-tables': shardTables,
  'field-types': fieldTypes,
}

for (const [name, fixture] of Object.entries(fixtures)) {
  const path = join(process.argv[2]!, name)
  mkdirSync(path)
  await fixture.write(path)
  // LevelDB's text log is not data.
  for (const file of globSync(join(path, '**/LOG{,.old}'))) rmSync(file)
  cpSync(path, `${path}.copy`, { recursive: true })
  writeFileSync(`${path}.json`, `${toJson(await fixture.read(`${path}.copy`))}\n`)
  rmSync(`${path}.copy`, { recursive: true })
}
