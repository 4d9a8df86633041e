import { again, command, type Image, refuse } from '@quorate/store/core'
import { type ClusterView, cluster } from '../../state/cluster.ts'
import { looking } from '../../state/looking.ts'
import { perTerm } from './per-term.ts'
import { type PlannedImage, planInput, rolesOf } from './planner/input.ts'
import { explain } from './planner/obstacles.ts'
import { type Plan, plan } from './planner/plan.ts'
import { finish, type Steps } from './planner/steps.ts'

/** The result of {@link planMoves}. */
export interface MovePlan {
  /** At most 10,000, the most urgent first. `replicas` is the target of a reassignment, preferred leader first. */
  readonly moves: readonly {
    readonly topic: string
    readonly partitionId: number
    readonly replicas: readonly number[]
    /** `full` redirects a replacement whose new broker has run out of space. `leaders` only reorders the replicas. */
    readonly reason: 'lost' | 'drained' | 'full' | 'racks' | 'replicas' | 'leaders'
  }[]
  /** What the plan leaves undone and why, for people. */
  readonly warnings: readonly string[]
}

/**
 * Plans the reassignments that replace lost and drained replicas, spread each partition over the racks, and even the brokers'
 * replicas and preferred leaders, in that order. While any other broker is fenced, it plans only the replacements.
 *
 * It never changes a replication factor, or targets a broker that is fenced, drained or full, or one that has reported a lack of
 * room to the balancer. It leaves exempt topics, partitions
 * without a leader and an operator's running reassignments alone. It is pure, and blocks while it reads every partition; the
 * command `planReassignments` plans in steps.
 *
 * @param options - `lost` has the ids of registered brokers to replace. Unregistered brokers are always lost
 * @throws TypeError if `lost` is not an array of integers
 */
export function planMoves(
  image: Image<typeof cluster>,
  options: { readonly lost?: readonly number[] } = {},
): MovePlan {
  const { lost = [] } = options
  if (!Array.isArray(lost) || !lost.every(Number.isInteger))
    throw new TypeError('planMoves: lost must be an array of broker ids')
  return named(image, finish(plan(planInput(() => image, rolesOf(image, lost)))))
}

/** A topic may have been deleted since the plan began. */
function named(
  { topics }: Pick<ClusterView, 'topics'>,
  { moves, obstacles, away, isPartial }: Plan,
): MovePlan {
  const warnings = obstacles.map((obstacle) =>
    explain(obstacle, topics.get(obstacle.topicId)?.name ?? obstacle.topicId),
  )
  if (away.length > 0)
    warnings.push(
      `the plan has only replacements while broker ${away[0]} is fenced or stopping; start it, drain it or unregister it`,
    )
  if (isPartial) warnings.push('the plan has reached its limit of moves; plan again when they have ended')
  return {
    moves: moves.flatMap(({ topicId, partitionId, replicas, reason }) => {
      const topic = topics.get(topicId)?.name
      return topic === undefined ? [] : [{ topic, partitionId, replicas, reason }]
    }),
    warnings,
  }
}

/** Each plan holds a copy of all assignments. */
const maxPlans = 4
/** A call that has taken no step for this long has ended. */
const abandonedMs = 10_000

interface Planning {
  readonly steps: Steps<Plan>
  tx: PlannedImage
  atMs: number
}

const plansOf = perTerm(() => new Map<string, Planning>())

/**
 * Returns what `planMoves` does for the current image, and changes nothing. It takes several steps, so call it with `execute`.
 *
 * Refuses with THROTTLING_QUOTA_EXCEEDED while four other plans are being computed.
 */
export const planReassignments = command({ ...cluster, looking }, {}, (tx, _, { callId, up }) => {
  const plans = plansOf(tx)
  const begun = plans.get(callId)
  for (const [id, { atMs }] of plans) if (id === callId || up - atMs > abandonedMs) plans.delete(id)
  if (plans.size >= maxPlans)
    return refuse('THROTTLING_QUOTA_EXCEEDED', {
      message: `${maxPlans} plans are being computed; retry later`,
    })
  const planning = begun ?? beginPlan(tx)
  planning.tx = tx
  planning.atMs = up
  const step = planning.steps.next()
  if (step.done === true) return named(tx, step.value)
  plans.set(callId, planning)
  return again
})

function beginPlan(tx: PlannedImage): Planning {
  const current = { tx, atMs: 0 }
  return Object.assign(current, { steps: plan(planInput(() => current.tx, rolesOf(tx, []))) })
}
