import { archiveBugs } from './bugs/archive.ts'
import { brokerBugs } from './bugs/brokers.ts'
import { clientBugs } from './bugs/clients.ts'
import { coordinationBugs } from './bugs/coordination.ts'
import { copyBugs } from './bugs/copies.ts'
import { electionBugs } from './bugs/elections.ts'
import { entityBugs } from './bugs/entities.ts'
import { erasureBugs } from './bugs/erasure.ts'
import { eventBugs } from './bugs/events.ts'
import { fleetBugs } from './bugs/fleets.ts'
import { handlerBugs } from './bugs/handlers.ts'
import { liarBugs } from './bugs/liars.ts'
import { progressBugs } from './bugs/progress.ts'
import { proposalBugs } from './bugs/proposals.ts'
import { quorumBugs } from './bugs/quorums.ts'
import { readBugs } from './bugs/reads.ts'
import { recordBugs } from './bugs/records.ts'
import { replicationBugs } from './bugs/replication.ts'
import { sessionBugs } from './bugs/sessions.ts'
import { snapshotBugs } from './bugs/snapshots.ts'
import { statusBugs } from './bugs/status.ts'
import { storeBugs } from './bugs/stores.ts'
import { transactionBugs } from './bugs/transactions.ts'
import { voterBugs } from './bugs/voters.ts'
import type { PlantedBug } from './planted-bug.ts'

/** The injected bugs that the simulator must find, each within a thousand seeds. */
export const plantedBugs: readonly PlantedBug[] = [
  ...electionBugs,
  ...replicationBugs,
  ...snapshotBugs,
  ...proposalBugs,
  ...readBugs,
  ...voterBugs,
  ...quorumBugs,
  ...liarBugs,
  ...sessionBugs,
  ...storeBugs,
  ...eventBugs,
  ...erasureBugs,
  ...entityBugs,
  ...handlerBugs,
  ...archiveBugs,
  ...copyBugs,
  ...progressBugs,
  ...statusBugs,
  ...coordinationBugs,
  ...clientBugs,
  ...fleetBugs,
  ...brokerBugs,
  ...recordBugs,
  ...transactionBugs,
]
