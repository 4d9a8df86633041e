/**
 * Brokers of release 0.11 and earlier do not read the throttle from a move's row. While one is registered, the balancer also sets the
 * configs of `quorate reassign start --throttle`. It logs each addition, and removes only those.
 */
import { pacesCopies } from '../../state/balancer-copies.ts'
import { type OwnMove, ownMoves, ownRates, rateKey } from '../../state/balancer-rows.ts'
import type { Cluster } from '../../state/cluster.ts'
import { comparisonLevel } from '../../state/comparison.ts'
import { ConfigResource } from '../../state/configs.ts'
import type { Partition } from '../../state/partition.ts'

const sides = ['leader', 'follower'] as const
type Side = (typeof sides)[number]

/** Whether a registered broker obeys only the configs. */
export function needsConfigs({ brokers }: Cluster): boolean {
  return Array.from(brokers).some((broker) => comparisonLevel(broker) > 0 && !pacesCopies(broker))
}

/** Sets the configs that a running move lacks. A rate that an operator has set stays in force. */
export function throttle(
  tx: Cluster,
  partition: Partition,
  { throttled }: OwnMove,
  bytesPerSecond: number,
): OwnMove['throttled'] {
  const { topicId, partitionId, replicas, addingReplicas } = partition
  const topic = tx.topics.get(topicId)!.name
  const addTo = (side: Side, brokerIds: readonly number[]): readonly number[] => {
    for (const brokerId of brokerIds) setRate(tx, brokerId, side, String(bytesPerSecond))
    const text = `,${textOf(tx, topic, side)},`
    // A tool may have replaced the topic's configs. Parsing the list for each move in each run would cost too much.
    if (throttled?.[side].every((id) => text.includes(`,${partitionId}:${id},`)) === true)
      return throttled[side]
    const listed = listOf(tx, topic, side)
    const added = listed.includes('*')
      ? []
      : brokerIds.filter((id) => !listed.includes(`${partitionId}:${id}`))
    if (added.length > 0) setList(tx, topic, side, [...listed, ...added.map((id) => `${partitionId}:${id}`)])
    return [...new Set([...(throttled?.[side] ?? []), ...added])]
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

/** Removes the balancer's rates, unless a move still uses configs. */
export function removeRates(tx: Cluster): void {
  const rates = ownRates.values(tx)
  if (rates.length === 0 || ownMoves.values(tx).some(({ throttled }) => throttled !== undefined)) return
  for (const { brokerId, name } of rates) removeRate(tx, brokerId, name)
}

function removeRate(tx: Cluster, brokerId: number, name: string): void {
  const own = ownRates.get(tx, rateKey(brokerId, name))
  if (own === undefined) return
  const key = [ConfigResource.broker, String(brokerId), name] as const
  // A controller of 0.10 leaves the row when an operator changes the rate.
  if (tx.configs.get(key)?.value === own.value) tx.configs.delete(key)
  ownRates.delete(tx, rateKey(brokerId, name))
}

function setRate(tx: Cluster, brokerId: number, side: Side, value: string): void {
  const resourceType = ConfigResource.broker
  const name = `${side}.replication.throttled.rate`
  // A broker's own rate would hide that of the cluster.
  if (tx.configs.get([resourceType, '', name]) !== undefined) return removeRate(tx, brokerId, name)
  const current = tx.configs.get([resourceType, String(brokerId), name])?.value
  const isOperators = current !== undefined && current !== ownRates.get(tx, rateKey(brokerId, name))?.value
  if (isOperators || current === value) return
  tx.configs.set({ resourceType, resourceName: String(brokerId), name, value })
  ownRates.set(tx, rateKey(brokerId, name), { brokerId, name, value })
}

function textOf({ configs }: Cluster, topic: string, side: Side): string {
  return configs.get([ConfigResource.topic, topic, `${side}.replication.throttled.replicas`])?.value ?? ''
}

function listOf(tx: Cluster, topic: string, side: Side): string[] {
  return textOf(tx, topic, side)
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
