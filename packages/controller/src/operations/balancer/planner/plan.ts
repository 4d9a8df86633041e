import { evenLeaders, spreadLeaders } from './even-leaders.ts'
import { evenReplicas } from './even-replicas.ts'
import type { PlanInput } from './input.ts'
import type { MoveReason } from './layout.ts'
import type { Obstacle } from './obstacles.ts'
import { replaceLeaving, spreadOverRacks } from './replace-replicas.ts'
import { readUnits, type Steps } from './steps.ts'
import { survey } from './survey.ts'

export interface Move {
  readonly topicId: string
  readonly partitionId: number
  /** The move is valid while the partition has this target. */
  readonly from: readonly number[]
  readonly replicas: readonly number[]
  readonly reason: MoveReason
}

export interface Plan {
  /** The most urgent first, and at most one for a partition. */
  readonly moves: readonly Move[]
  readonly obstacles: readonly Obstacle[]
  /** Whether it has stopped at the limit of moves. */
  readonly isPartial: boolean
  /** The brokers because of which it has only replacements. */
  readonly away: readonly number[]
}

/** Plans in steps. The same input always gives the same plan. */
export function* plan(input: PlanInput): Steps<Plan> {
  const surveyed = yield* survey(input)
  const { layout, obstacles } = surveyed
  yield* replaceLeaving(surveyed, input)
  const away = input.brokers.filter(({ role }) => role === 'away').map(({ brokerId }) => brokerId)
  if (away.length === 0) {
    // While racks are being introduced, the first broker with one would get a replica of every partition.
    if (input.brokers.every(({ role, rack }) => (role !== 'target' && role !== 'full') || rack !== null))
      yield* spreadOverRacks(layout)
    yield* evenReplicas(layout, input.tolerance)
    yield* spreadLeaders(layout)
    yield* evenLeaders(layout, input.tolerance)
  }
  const moves: Move[] = []
  for (const [partition, { from, reason }] of layout.changed) {
    if (layout.budget.spend(readUnits)) yield
    const hosts = layout.replicasOf(partition)
    const isCopied = layout.isCopied(partition)
    if (!isCopied && hosts[0] === from[0]) continue
    const { topicId, start } = layout.topicOf(partition)
    moves.push({
      topicId,
      partitionId: partition - start,
      from: from.map(({ brokerId }) => brokerId),
      replicas: hosts.map(({ brokerId }) => brokerId),
      reason: isCopied ? reason : 'leaders',
    })
  }
  return { moves, obstacles: obstacles.all, isPartial: layout.isPlanFull, away }
}
