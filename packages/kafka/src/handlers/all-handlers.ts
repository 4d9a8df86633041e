import * as acls from './acls.ts'
import * as commitOffsets from './commit-offsets.ts'
import * as configs from './configs.ts'
import * as consumerGroups from './consumer-groups.ts'
import * as fetch from './fetch.ts'
import * as findCoordinator from './find-coordinator.ts'
import * as groups from './groups.ts'
import * as logs from './logs.ts'
import * as membership from './membership.ts'
import * as metadata from './metadata.ts'
import * as offsets from './offsets.ts'
import * as partitions from './partitions.ts'
import * as produce from './produce.ts'
import * as quorum from './quorum.ts'
import * as topics from './topics.ts'
import * as transactionAdmin from './transaction-admin.ts'
import * as transactions from './transactions.ts'
import * as users from './users.ts'
import type { Handler } from './handler.ts'

/** Every API that requires an authenticated client. */
export const handlers: readonly Handler[] = [
  acls,
  commitOffsets,
  configs,
  consumerGroups,
  fetch,
  findCoordinator,
  groups,
  logs,
  membership,
  metadata,
  offsets,
  partitions,
  produce,
  quorum,
  topics,
  transactionAdmin,
  transactions,
  users,
].flatMap((module) => Object.values(module))
