import { endsService, machineFaults, withCauses } from '../../problems/causes.ts'
import type { StoreProblem } from '../../problems/problem.ts'
import type { StoreStatus } from '../../protocol/status.ts'

/** A problem, and the node that lists it. */
export type NodeProblem = StoreProblem & { readonly nodeId: number }

/** The problems of these nodes and of the members that they reach, each once. Causes come first, and their consequences last. */
export function clusterProblems(statuses: readonly StoreStatus[]): NodeProblem[] {
  const relayed = statuses.flatMap(({ members }) => members.flatMap(({ status }) => status ?? []))
  // A node that is cut off blames all the others, so those that are ready come first.
  const reports = [
    ...new Map([...relayed, ...statuses].map((status) => [status.nodeId, status])).values(),
  ].toSorted((one, other) => Number(other.ready) - Number(one.ready) || one.nodeId - other.nodeId)
  // Together, the nodes may know a cause that one of them does not.
  const explained = (own: (typeof reports)[number]): NodeProblem[] =>
    withCauses(
      own,
      reports.filter((other) => other !== own),
    ).map((problem) => Object.assign({ nodeId: own.nodeId }, problem))
  return reports.flatMap(explained).toSorted((one, other) => rankOf(one) - rankOf(other))
}

/** What keeps the node of `status` from serving: the first cause of such a problem, if it lists one. */
export function outageOf(status: StoreStatus): NodeProblem | undefined {
  const problems = clusterProblems([status])
  const rootOf = (problem: NodeProblem): NodeProblem => {
    const { cause } = problem
    const earlier = problems.find(({ code, nodeId }) => code === cause?.code && nodeId === cause.nodeId)
    return earlier === undefined ? problem : rootOf(earlier)
  }
  const own = problems.find((problem) => problem.nodeId === status.nodeId && endsService(problem))
  return own && rootOf(own)
}

/** Lower for what an operator should read first. */
export function rankOf({ code, cause }: StoreProblem): number {
  if (cause !== undefined) return 3
  if (code === 'STORE_CERTIFICATE_EXPIRING') return 2
  return machineFaults.includes(code) || code === 'STORE_FAILED' ? 0 : 1
}
