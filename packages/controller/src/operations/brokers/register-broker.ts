import { again, command, refuse } from '@quorate/store/core'
import type { Row } from '@quorate/store'
import { z } from 'zod'
import { type Cluster, cluster } from '../../state/cluster.ts'
import type { Settings } from '../settings.ts'
import { isActive } from '../../state/activity.ts'
import { addressOfEndPoint } from '../../state/address.ts'
import { type Broker, endPoint, supportedFeature } from '../../state/brokers.ts'
import { comparisonLevel } from '../../state/comparison.ts'
import { recordDisk, stampedDisk } from '../../state/disks.ts'
import { heartbeats } from '../../state/heartbeats.ts'
import { servesShards } from '../../state/isr-confirmation.ts'
import { goOn, sweep } from './sweep.ts'

const request = {
  brokerId: z.int().min(0),
  clusterId: z.string(),
  /** Unique for each start of the broker's process. */
  incarnationId: z.string(),
  listeners: z.array(endPoint).max(100),
  features: z.array(supportedFeature).max(1_000),
  rack: z.string().nullable().default(null),
  /** Ids of its log directories. */
  logDirs: z.array(z.string()).max(1_000),
  /** The broker's previous epoch, if it shut down cleanly and has lost no data. */
  previousBrokerEpoch: z.int().default(-1),
  /** The broker holds the locks of its log directories, so a previous process that used one of them has ended. */
  hasLockedLogDirs: z.boolean().default(false),
  /** The stamp that this process has stored on its disk. */
  disk: stampedDisk.optional(),
}

/**
 * Registers a broker, which stays fenced until it has caught up with the metadata. A process that registers again keeps its
 * epoch and state. So does the only live broker after a clean restart, because no other broker could lead its partitions.
 *
 * @returns `brokerEpoch`, which the broker sends with every request.
 *
 * Refuses with INCONSISTENT_CLUSTER_ID, DUPLICATE_BROKER_REGISTRATION (another process with this id and other log directories
 * has a live session), INVALID_REGISTRATION (also if the broker is registered with partition storage, and now has none),
 * UNSUPPORTED_VERSION (the broker does not support a feature level of the cluster).
 */
export const registerBroker = ({ sessionTimeoutMs, partitionsInTurn }: Settings) =>
  command({ ...cluster, heartbeats }, request, (tx, broker, at) => {
    const { brokerId, incarnationId, clusterId, listeners, previousBrokerEpoch, ...more } = broker
    const { hasLockedLogDirs, disk, ...rest } = more
    const isSwept = tx.sweeps.get(brokerId) !== undefined
    if (goOn(tx, brokerId, partitionsInTurn)) return again
    const old = tx.brokers.get(brokerId)
    const isSame = old?.incarnationId === incarnationId
    if (isSame && isSwept) return { brokerEpoch: old.brokerEpoch }
    if (clusterId !== tx.clusterId.get())
      return refuse('INCONSISTENT_CLUSTER_ID', {
        message: `cluster id mismatch: this is cluster ${tx.clusterId.get()}`,
      })
    const heard = tx.heartbeats.get(brokerId)
    const hasEnded = hasLockedLogDirs && old?.logDirs.some((id) => rest.logDirs.includes(id))
    if (old && !isSame && !hasEnded && heard && heard.atMs + sessionTimeoutMs >= at.up)
      return refuse('DUPLICATE_BROKER_REGISTRATION', {
        message: `another broker ${brokerId} ${runningAt(old)}`,
      })
    const directoryFault = faultOfDirectories(tx, broker)
    if (directoryFault !== undefined) return refuse('INVALID_REGISTRATION', { message: directoryFault })
    if (!rest.features.some(({ name }) => name === 'metadata.version'))
      return refuse('INVALID_REGISTRATION', {
        message: "the broker's features do not include metadata.version",
      })
    // As a leader, it would add replicas to the ISR without checking their logs, and one of those could erase committed records.
    if (comparisonLevel(old) > 0 && comparisonLevel(rest) === 0)
      return refuse('INVALID_REGISTRATION', {
        message: `broker ${brokerId} had partition storage, and now has none; start it with its storage, or move its replicas, stop it and unregister it first`,
      })
    const featureFault = faultOfFeatures(tx, rest.features)
    if (featureFault !== undefined) return refuse('UNSUPPORTED_VERSION', { message: featureFault })
    const registeredAt = at.offset
    const brokerEpoch = isSame ? old.brokerEpoch : registeredAt
    const goesOn = old !== undefined && hasEnded === true && isReplaceable(tx, old, broker)
    tx.brokers.set({
      ...rest,
      brokerId,
      incarnationId,
      brokerEpoch,
      registeredAt,
      endPoints: listeners,
      fenced: isSame ? old.fenced : !goesOn,
      inControlledShutdown: isSame && old.inControlledShutdown,
    })
    const previous =
      servesShards(rest) && old?.logDirs.length === 1 ? { replaces: old.logDirs[0]! } : undefined
    if (disk !== undefined) recordDisk(tx, tx.brokers.get(brokerId)!, { ...previous, ...disk })
    tx.heartbeats.set(brokerId, {
      // A registration without any heartbeat can be replaced immediately.
      atMs: goesOn ? at.up : isSame && heard ? heard.atMs : -Infinity,
      isOwn: goesOn || (isSame && heard?.isOwn === true),
      readOffset: -1,
      shutdownOffset: undefined,
    })
    if (isSame || goesOn) return { brokerEpoch }
    const cause = old?.brokerEpoch === previousBrokerEpoch ? 'away' : 'lost'
    return sweep(tx, { brokerId, cause }, partitionsInTurn) ? again : { brokerEpoch }
  })

function runningAt({ endPoints: [place] }: Broker): string {
  const where = place === undefined ? 'runs' : `runs at ${addressOfEndPoint(place)}`
  return `${where}, or its session has not expired yet; each broker needs a unique id`
}

/** Whether a restarted process inherits the state of the previous one: it has all its data, and is the only live broker. */
function isReplaceable(
  tx: Cluster,
  old: Broker,
  { logDirs, previousBrokerEpoch }: Row<typeof request>,
): boolean {
  const others = Array.from(tx.brokers).filter(({ brokerId }) => brokerId !== old.brokerId)
  return (
    isActive(tx, old.brokerId) &&
    old.brokerEpoch === previousBrokerEpoch &&
    old.logDirs.every((id) => logDirs.includes(id)) &&
    !others.some(({ brokerId }) => isActive(tx, brokerId))
  )
}

/** KRaft reserves the first hundred directory ids. */
const isReserved = (directory: string): boolean =>
  /^A{20}/.test(directory) && Buffer.from(directory, 'base64url')[15]! < 100

function faultOfDirectories(
  tx: Cluster,
  { brokerId, logDirs }: Pick<Broker, 'brokerId' | 'logDirs'>,
): string | undefined {
  if (logDirs.length === 0) return 'a broker needs a log directory'
  const reserved = logDirs.find(isReserved)
  if (reserved !== undefined) return `log directory ${reserved} has a reserved id`
  if (new Set(logDirs).size < logDirs.length) return 'two log directories have the same id'
  for (const other of tx.brokers) {
    const shared = other.brokerId === brokerId ? undefined : other.logDirs.find((id) => logDirs.includes(id))
    if (shared !== undefined) return `log directory ${shared} belongs to broker ${other.brokerId}`
  }
  return undefined
}

function faultOfFeatures(tx: Cluster, features: Broker['features']): string | undefined {
  for (const { name, featureLevel } of tx.features) {
    const least = name === 'metadata.version' ? 1 : 0
    const known = features.find((feature) => feature.name === name)
    const { minSupportedVersion: min, maxSupportedVersion: max } = known ?? {
      minSupportedVersion: least,
      maxSupportedVersion: least,
    }
    if (featureLevel < min || featureLevel > max)
      return `the cluster uses ${name} ${featureLevel}, but the broker supports ${min} to ${max}`
  }
  return undefined
}
