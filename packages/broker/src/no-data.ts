import type { Controller, ControllerImage } from '@quorate/controller'
import type { ChangeReader } from '@quorate/store'
import { type BrokerData, type DataHost, noSuspensions } from './broker-data.ts'
import { DirectoryAssignments } from './isr/directory-assignments.ts'
import { isActive, isrProposal } from './isr/isr-proposal.ts'

/** Partitions that hold nothing, so that every active replica is in sync. */
export function noData(host: DataHost): BrokerData {
  const { brokerId, partitions, inSyncSets } = host
  let last: ControllerImage | undefined
  const reader: ChangeReader<Controller> = {
    name: 'in-sync sets of the broker',
    read({ image, rows, reset }) {
      last = image
      const hasReturned = Array.from(rows.brokers).some(({ key }) => isActive(image, key))
      const changed = partitions.takeChanged()
      for (const partition of reset || hasReturned ? partitions.incomplete : changed)
        inSyncSets.submit(partition)
    },
  }
  return {
    proposer: {
      proposal({ topicId, partitionId }) {
        const partition = last?.partitions.get([topicId, partitionId])
        return last && partition && isrProposal(last, brokerId, partition)
      },
    },
    directories: new DirectoryAssignments(host),
    registration: { features: [], claim: async () => ({ isIntact: true }) },
    publishers: { before: [], after: [] },
    readers: { before: [], after: [reader] },
    rules: { toleratesFailures: true, isSlowToOpen: false, hasLostOrigin: () => false },
    replicas: undefined,
    suspensions: noSuspensions,
    close: (stopReaders) => stopReaders(),
  }
}
