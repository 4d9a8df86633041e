/** The shards that no leader has written to. See docs/decisions/0104-a-missing-disk-is-awaited.md. */
import { BalancerRows } from './balancer-rows.ts'
import type { Cluster } from './cluster.ts'
import type { ConfigsImage } from './configs.ts'
import type { Partition } from './partition.ts'

/** A row has one bit for each of this many shards, so that neither a new topic nor a first write stores much. */
const shardsInRow = 256

/** By the number of the row. The value is hexadecimal, and a row without bits is deleted. */
function rowsOf(topicId: string): BalancerRows<string> {
  return new BalancerRows(`unwritten/${topicId}`)
}

const rowOf = (partitionId: number): number => Math.floor(partitionId / shardsInRow)
const bitOf = (partitionId: number): bigint => 1n << BigInt(partitionId % shardsInRow)
const bitsOf = (image: ConfigsImage, topicId: string, row: number): bigint =>
  BigInt(`0x${rowsOf(topicId).get(image, row) ?? 0}`)

/** @internal */
export function isUnwritten(
  image: ConfigsImage,
  { topicId, partitionId }: Pick<Partition, 'partitionId' | 'topicId'>,
): boolean {
  return (bitsOf(image, topicId, rowOf(partitionId)) & bitOf(partitionId)) !== 0n
}

/** Sets or removes the marks of some shards of a topic. */
export function setUnwritten(
  tx: Cluster,
  topicId: string,
  partitionIds: readonly number[],
  isSet: boolean,
): void {
  for (const [row, ids] of Map.groupBy(partitionIds, rowOf)) {
    const named = ids.reduce((all, id) => all | bitOf(id), 0n)
    const before = bitsOf(tx, topicId, row)
    const bits = isSet ? before | named : before & ~named
    if (bits !== 0n) rowsOf(topicId).set(tx, row, bits.toString(16))
    else if (before !== 0n) rowsOf(topicId).delete(tx, row)
  }
}

/** Removes the marks of a topic that is being deleted. */
export function forgetUnwritten(tx: Cluster, topicId: string): void {
  const rows = rowsOf(topicId)
  for (const row of rows.keys(tx)) rows.delete(tx, row)
}
