import { abandonedStop } from './data/abandoned-stop.ts'
import { abstention } from './data/abstention.ts'
import { addresses } from './data/addresses.ts'
import { balancerAtRest, balancerRepair, balancerRows } from './data/balancer.ts'
import { replicasInDoubt } from './data/doubt.ts'
import { fieldTypes } from './data/field-types.ts'
import { firstLoad } from './data/first-load.ts'
import { fleets } from './data/fleets.ts'
import { log, logSet, mergedLogs, raft } from './data/logs.ts'
import { node } from './data/node.ts'
import { packedChecks } from './data/packed-checks.ts'
import { packedTypes } from './data/packed-types.ts'
import { partitions } from './data/partitions.ts'
import { retargetedReassignment } from './data/reassignment.ts'
import { replicatedShards } from './data/replicated-shards.ts'
import { awaitedResumePoint } from './data/resume-point.ts'
import { shardTables } from './data/shard-tables.ts'
import { emptyReplicas, shardServers } from './data/shards.ts'
import { backup, coordination, migrated, store } from './data/stores.ts'
import { ownTakeover } from './data/takeover.ts'
import { testFixture } from './data/test-fixture.ts'
import { transactions } from './data/transactions.ts'
import { witness } from './data/witness.ts'

testFixture('log', log)
testFixture('log-set', logSet)
testFixture('raft', raft)
testFixture('store', store)
testFixture('backup', backup)
testFixture('migrated', migrated)
testFixture('coordination', coordination)
testFixture('node', node)
testFixture('partitions', partitions)
testFixture('transactions', transactions)
testFixture('witness', witness)
testFixture('replicas-in-doubt', replicasInDoubt)
testFixture('fleets', fleets)
testFixture('addresses', addresses)
testFixture('merged-logs', mergedLogs)
testFixture('abstention', abstention)
testFixture('abandoned-stop', abandonedStop)
testFixture('awaited-resume-point', awaitedResumePoint)
testFixture('retargeted-reassignment', retargetedReassignment)
testFixture('packed-types', packedTypes)
testFixture('first-load', firstLoad)
testFixture('packed-checks', packedChecks)
testFixture('empty-replicas', emptyReplicas)
testFixture('balancer-rows', balancerRows)
testFixture('shard-servers', shardServers)
testFixture('replicated-shards', replicatedShards)
testFixture('balancer-repair', balancerRepair)
testFixture('balancer-at-rest', balancerAtRest)
testFixture('own-takeover', ownTakeover)
testFixture('shard-tables', shardTables)
testFixture('field-types', fieldTypes)
