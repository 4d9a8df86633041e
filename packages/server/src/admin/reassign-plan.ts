import { z } from 'zod'
import type { Controllers } from './controllers.ts'

/** What `reassign plan` prints: the file of `reassign start`, which ignores `reason`. */
export const reassignmentPlanOutput = z.strictObject({
  version: z.literal(1),
  partitions: z.array(
    z.strictObject({
      topic: z.string(),
      partition: z.int(),
      replicas: z.array(z.int()),
      reason: z.enum(['lost', 'drained', 'full', 'racks', 'replicas', 'leaders']),
    }),
  ),
})
type ReassignmentPlan = z.output<typeof reassignmentPlanOutput>

/** Asks the active controller for a plan. @param warn - is told what the plan leaves undone */
export async function planReassignment(
  { execute }: Controllers,
  warn: (warning: string) => void,
): Promise<ReassignmentPlan> {
  const { moves, warnings } = await execute.planReassignments()
  const registered = new Set((await execute.describeCluster()).brokers.map(({ brokerId }) => brokerId))
  // `reassign start` refuses a whole file for one unregistered broker. A warning names the replicas that stay on one.
  const partitions = moves
    .filter(({ replicas }) => replicas.every((id) => registered.has(id)))
    .map(({ topic, partitionId, replicas, reason }) => ({
      topic,
      partition: partitionId,
      replicas: [...replicas],
      reason,
    }))
  for (const warning of warnings) warn(warning)
  if (partitions.length === 0) warn('the plan is empty, so there is nothing to start')
  return { version: 1, partitions }
}

/** JSON with one line for each partition, so that it is easy to edit. */
export function reassignmentPlanView({ partitions }: ReassignmentPlan): string {
  const lines = partitions.map((partition) => `  ${JSON.stringify(partition)}`)
  return `{"version":1,"partitions":[\n${lines.join(',\n')}\n]}`
}
