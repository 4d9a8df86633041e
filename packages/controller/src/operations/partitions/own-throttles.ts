/** The balancer sets the configs of `quorate reassign start --throttle`. It logs each addition, and removes only those. */
import { type OwnMove, ownRates, rateKey } from '../../state/balancer-rows.ts'
import type { Cluster } from '../../state/cluster.ts'
import { ConfigResource } from '../../state/configs.ts'
import type { Partition } from '../../state/partition.ts'

const sides = ['leader', 'follower'] as const
type Side = (typeof sides)[number]

/** Throttles a running reassignment. A rate that an operator has set stays in force. */
export function throttle(tx: Cluster, partition: Partition, bytesPerSecond: number): OwnMove['throttled'] {
  const { topicId, partitionId, replicas, addingReplicas } = partition
  const topic = tx.topics.get(topicId)!.name
  const addTo = (side: Side, brokerIds: readonly number[]): number[] => {
    for (const brokerId of brokerIds) setRate(tx, brokerId, side, String(bytesPerSecond))
    const listed = listOf(tx, topic, side)
    const added = listed.includes('*')
      ? []
      : brokerIds.filter((id) => !listed.includes(`${partitionId}:${id}`))
    if (added.length > 0) setList(tx, topic, side, [...listed, ...added.map((id) => `${partitionId}:${id}`)])
    return added
  }
  const sources = replicas.filter((id) => !addingReplicas.includes(id) && tx.brokers.has(id))
  return { leader: addTo('leader', sources), follower: addTo('follower', addingReplicas) }
}

/** Removes a move's entries from its topic's lists. */
export function unthrottle(tx: Cluster, { topicId, partitionId, throttled }: OwnMove): void {
  const topic = tx.topics.get(topicId)?.name
  if (topic === undefined || throttled === undefined) return
  for (const side of sides) {
    const listed = listOf(tx, topic, side)
    const others = listed.filter((entry) => !throttled[side].some((id) => entry === `${partitionId}:${id}`))
    if (others.length < listed.length) setList(tx, topic, side, others)
  }
}

/** Removes the balancer's rates, once it has no move left. */
export function removeRates(tx: Cluster): void {
  for (const { brokerId, name, value } of ownRates.values(tx)) {
    const key = [ConfigResource.broker, String(brokerId), name] as const
    // A controller of 0.10 leaves the row when an operator changes the rate.
    if (tx.configs.get(key)?.value === value) tx.configs.delete(key)
    ownRates.delete(tx, rateKey(brokerId, name))
  }
}

function setRate(tx: Cluster, brokerId: number, side: Side, value: string): void {
  const resourceType = ConfigResource.broker
  const name = `${side}.replication.throttled.rate`
  const current = (
    tx.configs.get([resourceType, String(brokerId), name]) ?? tx.configs.get([resourceType, '', name])
  )?.value
  const isOperators = current !== undefined && current !== ownRates.get(tx, rateKey(brokerId, name))?.value
  if (isOperators || current === value) return
  tx.configs.set({ resourceType, resourceName: String(brokerId), name, value })
  ownRates.set(tx, rateKey(brokerId, name), { brokerId, name, value })
}

function listOf({ configs }: Cluster, topic: string, side: Side): string[] {
  const text =
    configs.get([ConfigResource.topic, topic, `${side}.replication.throttled.replicas`])?.value ?? ''
  return text
    .split(',')
    .map((entry) => entry.trim())
    .filter((entry) => entry !== '')
}

function setList({ configs }: Cluster, resourceName: string, side: Side, entries: readonly string[]): void {
  const resourceType = ConfigResource.topic
  const name = `${side}.replication.throttled.replicas`
  if (entries.length === 0) configs.delete([resourceType, resourceName, name])
  else configs.set({ resourceType, resourceName, name, value: entries.join(',') })
}
