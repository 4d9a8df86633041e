/** What the controller knows of the brokers' disks. See docs/decisions/0103-a-disk-is-stamped.md. */
import type { Row } from '@quorate/store'
import { z } from 'zod'
import { BalancerRows } from './balancer-rows.ts'
import type { Broker } from './brokers.ts'
import type { Cluster } from './cluster.ts'
import type { ConfigsImage } from './configs.ts'

const id = z.string().max(249)

/** A disk, and the newest stamp that is durable on it. */
export const stampedDisk = z.object({
  id,
  /** The number of stamps that changes have caused; 0 only for a new disk, until its first stamp or restart. */
  count: z.int().min(0),
  /** It began as an older copy of another disk, so its empty replicas may have data. */
  isCopy: z.boolean(),
  /**
   * At a registration of Kafka's storage: the storage that the previous process used, if that was another one. For a shard server, the
   * default is the disk of the previous registration; its own id says that the operator has matched it to restored metadata.
   */
  replaces: id.optional(),
  /** The process whose stamp it is, if the disk was too full for one of the registering process. */
  incarnationId: id.optional(),
})

/** @internal */
export type StampedDisk = Row<typeof stampedDisk.shape>

/** With the registration of the process that has stamped it. */
export interface RecordedDisk
  extends Omit<StampedDisk, 'incarnationId'>, Pick<Broker, 'brokerEpoch' | 'incarnationId'> {}

/** By broker id; the disk that it used last comes last. */
const disks: BalancerRows<readonly RecordedDisk[]> = new BalancerRows('disks')

/** A disk that is forgotten cannot be told from its copies, if it returns after that many others. */
const maxEarlierDisks = 7

/** The disks that a broker has used, in that order. @internal */
export function disksOf(image: ConfigsImage, brokerId: number): readonly RecordedDisk[] {
  return disks.get(image, brokerId) ?? []
}

/** Records a stamp of the registered process, unless a later one has overtaken it. */
export function recordDisk(
  tx: Cluster,
  { brokerId, brokerEpoch, incarnationId }: Broker,
  disk: StampedDisk,
): void {
  const all = disksOf(tx, brokerId)
  const own = all.find((known) => known.id === disk.id && known.brokerEpoch === brokerEpoch)
  if (own !== undefined && own.count >= disk.count) return
  // A server that keeps starting without its volume must not displace the record of that volume.
  const earlier = all.filter((known) => known.id !== disk.id && known.count > 0).slice(-maxEarlierDisks)
  const recorded = {
    ...disk,
    replaces: own?.replaces ?? disk.replaces,
    brokerEpoch,
    incarnationId: disk.incarnationId ?? incarnationId,
  }
  disks.set(tx, brokerId, [...earlier, recorded])
}

/** The disk of a broker's registered process; `undefined` if that has recorded none. */
export function currentDisk(image: ConfigsImage, broker: Broker | undefined): RecordedDisk | undefined {
  const last = broker && disksOf(image, broker.brokerId).at(-1)
  return last?.brokerEpoch === broker?.brokerEpoch ? last : undefined
}
