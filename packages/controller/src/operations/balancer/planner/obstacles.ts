import type { Host, Layout } from './layout.ts'

const explanations = {
  leaderless: 'has no leader to copy from; run quorate describe partitions for the remedy',
  exempt: 'belongs to an exempt topic; move it with quorate reassign start, or end the exemption',
  reassigning: 'is being reassigned by an operator; cancel that reassignment, or give it another target',
  bare: 'is on a broker with neither isCaughtUp nor replication, so a move could discard its data; move it with quorate reassign start',
  noBroker:
    'has no other broker that is running, is not drained and has disk space; add a broker, or lower its replication factor',
} as const

export type Cause = keyof typeof explanations

/** The replicas that cannot be replaced for one cause, with the first of them. */
export interface Obstacle {
  readonly cause: Cause
  readonly brokerId: number
  readonly topicId: string
  readonly partitionId: number
  /** A broker that could take the replica if it had room. */
  readonly lowId: number | undefined
  count: number
}

/** Collects the lost and drained replicas that a plan leaves in place. */
export class Obstacles {
  readonly all: Obstacle[] = []

  add(cause: Cause, layout: Layout, partition: number, { brokerId }: Host, lowId?: number): void {
    const known = this.all.find(
      (obstacle) => obstacle.cause === cause && (obstacle.lowId === undefined) === (lowId === undefined),
    )
    const { topicId, start } = layout.topicOf(partition)
    if (known === undefined)
      this.all.push({ cause, brokerId, topicId, partitionId: partition - start, lowId, count: 1 })
    else known.count += 1
  }
}

export function explain({ cause, brokerId, partitionId, lowId, count }: Obstacle, topic: string): string {
  const more = count > 1 ? `, like ${count - 1} more,` : ''
  const why =
    lowId === undefined
      ? explanations[cause]
      : `has no other broker with room; free space on the disk of broker ${lowId}, or add a broker`
  return `the replica of ${topic}-${partitionId} on broker ${brokerId}${more} cannot be replaced: the partition ${why}`
}
