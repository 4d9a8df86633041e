import type { StoreProblem } from '../../problems/problem.ts'
import type { StoreStatus } from '../../protocol/status.ts'

/** A problem, and the node that lists it. */
export type NodeProblem = StoreProblem & { readonly nodeId: number }

/** The problems of these nodes and of the members that they reach, each once. */
export function clusterProblems(statuses: readonly StoreStatus[]): NodeProblem[] {
  const relayed = statuses.flatMap(({ members }) => members.flatMap(({ status }) => status ?? []))
  const reports = [...new Map([...relayed, ...statuses].map((status) => [status.nodeId, status])).values()]
  return reports
    .toSorted((one, other) => one.nodeId - other.nodeId)
    .flatMap(({ nodeId, problems }) => problems.map((problem) => ({ ...problem, nodeId })))
}
