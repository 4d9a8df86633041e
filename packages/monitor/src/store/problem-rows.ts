import type { StoreProblem } from '@quorate/store'
import type { ProblemRow } from './pages.ts'

type Report = StoreProblem & { readonly nodeId: number }

/** One row for each problem, however many nodes report it. The first report gives its message. */
export function problemRows(reports: readonly Report[]): ProblemRow[] {
  return Array.from(Map.groupBy(reports, identityOf).values(), (same) => {
    const { nodeId, code, cause, message } = same[0]!
    const nodeIds = [...new Set(same.map((report) => report.nodeId))].toSorted((a, b) => a - b)
    return { nodeId, nodeIds, code, cause, message, sinceMs: Math.min(...same.map(({ sinceMs }) => sinceMs)) }
  })
}

/** Nodes word a problem of a third node differently, and each names itself in a problem that they share. */
function identityOf({ nodeId, code, cause, details, message }: Report): string {
  const subject = details?.['nodeId'] ?? nodeId
  return JSON.stringify([
    code,
    cause?.code,
    subject === nodeId ? message.replace(`node ${nodeId} `, '') : subject,
  ])
}
