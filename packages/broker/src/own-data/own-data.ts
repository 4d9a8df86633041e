import { isrConfirmation, shardServing } from '@quorate/controller/internal'
import type { BrokerData, DataHost } from '../broker-data.ts'
import { localPartitionIn } from '../delta-applier/local-partitions.ts'
import { BrokerError } from '../errors.ts'
import { DirectoryAssignments } from '../isr/directory-assignments.ts'
import type { DataRegistration } from '../lifecycle/registration.ts'
import { RepeatedRequest } from '../repeated-request.ts'
import { ConfirmedIsrs } from './confirmed-isrs.ts'
import type { CatchUpPorts } from './is-caught-up.ts'
import type { LabelledDisk } from './shards/labelled-disk.ts'
import type { LocalShards } from './shards/local-shards.ts'
import { Suspensions } from './suspensions.ts'

/** Options of {@link ownData}. Only `openShardServer` has `shards` and a `disk`. */
interface OwnDataOptions extends Pick<CatchUpPorts, 'isCaughtUp'> {
  readonly shards?: LocalShards
  readonly disk?: LabelledDisk
}

/** Data that the application stores and replicates. */
export function ownData(host: DataHost, { isCaughtUp, shards, disk }: OwnDataOptions): BrokerData {
  const { brokerId, store, inSyncSets } = host
  // Suspensions follow the newest image, and are reported beside the readers, because a publisher may wait for one.
  const partitions = {
    get: (topicId: string, partitionId: number) =>
      localPartitionIn(store.image, brokerId, topicId, partitionId),
    misplaced: { [Symbol.iterator]: () => host.partitions.misplaced[Symbol.iterator]() },
  }
  const reports = new RepeatedRequest(() => directories.read(store), host)
  const suspensions: Suspensions = new Suspensions({
    brokerId,
    partitions,
    onChange(partition) {
      shards?.suspensionChanged(partition)
      reports.wake()
    },
    untilUnused: (partition) => shards?.untilUnused(partition),
  })
  // By an earlier image, a replica that has been erased and resumed would still lead, or be in sync.
  const directories = new DirectoryAssignments({
    ...host,
    partitions,
    offline: suspensions,
    untilInImage: host.barrier,
  })
  const confirmed = new ConfirmedIsrs({ ...host, isCaughtUp, onProposal: (name) => inSyncSets.submit(name) })
  const origin = {
    name: 'origin of the metadata',
    read(): void {
      if (host.isRestored()) host.onFailure(metadataRestored(store.restoredAt ?? 0))
      else if (suspensions.size > 0) reports.wake()
    },
  }
  return {
    proposer: confirmed,
    directories,
    registration: registrationOf(host, disk),
    publishers: { before: [], after: [suspensions, confirmed] },
    readers: { before: shards ? [origin, host.readerOf(shards)] : [origin], after: [confirmed] },
    // The difference from the lost metadata would have the publishers delete shards that exist nowhere else.
    rules: { toleratesFailures: true, isSlowToOpen: false, hasLostOrigin: host.isRestored },
    replicas: undefined,
    suspensions,
    servingChanged: () => shards?.servingChanged(),
    async close(stopReaders, isOrderly) {
      reports.close()
      suspensions.close()
      await Promise.all([stopReaders(), shards?.close()])
      confirmed.close()
      await disk?.stamper.close(isOrderly())
    },
  }
}

function registrationOf({ isRestored }: DataHost, disk: LabelledDisk | undefined): DataRegistration {
  return {
    features: disk ? [isrConfirmation, shardServing] : [isrConfirmation],
    stamper: disk?.stamper,
    async claim(claim) {
      if (claim.isOwnCluster && isRestored()) throw metadataRestored(claim.restoredAt)
      // A process that has had this id meanwhile has taken writes that this one lacks, also if it ran on a copy of this disk.
      const isIntact = claim.isFirst || claim.registeredIncarnationId === claim.incarnationId
      return { isIntact, disk: claim.isOwnCluster ? await disk?.claim(claim) : undefined }
    },
  }
}

function metadataRestored(restoredAt: number): BrokerError {
  const message = `the metadata was restored at offset ${restoredAt}, and may not know where the shards are; reconcile them, and open the broker again`
  return new BrokerError('BROKER_METADATA_RESTORED', message, { restoredAt })
}
