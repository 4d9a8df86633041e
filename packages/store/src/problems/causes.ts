import type { StoreProblem, StoreProblemCode } from './problem.ts'

/** The problems that one node lists. */
export interface Report {
  readonly nodeId: number
  readonly role?: string
  readonly problems: readonly StoreProblem[]
}

/** The faults of a machine. No other problem causes them. */
export const machineFaults: readonly StoreProblemCode[] = [
  'STORE_CERTIFICATE_EXPIRED',
  'STORE_DISK_STALLED',
  'STORE_EVENT_LOOP_BLOCKED',
]

/** What keeps a node from following the log. */
const outages: readonly StoreProblemCode[] = [
  'STORE_DISK_STALLED',
  'STORE_EVENT_LOOP_BLOCKED',
  'STORE_LOG_UNAVAILABLE',
  'STORE_NO_LEADER',
]

/** What stops all work of a node. */
const halts: readonly StoreProblemCode[] = [...outages, 'STORE_NODE_BEHIND']

const unready: ReadonlySet<StoreProblemCode> = new Set([
  ...halts,
  'STORE_CLUSTER_SPLIT',
  'STORE_FAILED',
  'STORE_INDEX_FAILED',
  'STORE_INDEX_PENDING',
  'STORE_NOT_A_VOTER',
])

/** Whether a node with this problem cannot serve requests. */
export function endsService({ code, details }: StoreProblem): boolean {
  return unready.has(code) || (code === 'STORE_UPGRADE_PENDING' && details['reason'] === 'older-release')
}

/** Gives each problem of `own` the problem that it follows from, if one of these nodes lists such a problem. */
export function withCauses(own: Report, others: readonly Report[]): StoreProblem[] {
  return own.problems.map((problem) => {
    const [cause = problem.cause] = causesOf(problem, own, others)
    return cause === undefined ? problem : { ...problem, cause }
  })
}

type Cause = NonNullable<StoreProblem['cause']>

/** The most likely one comes first. The rules form no cycle, so every chain of causes ends. */
function causesOf({ code, details }: StoreProblem, own: Report, others: readonly Report[]): Cause[] {
  const here = (...codes: StoreProblemCode[]): Cause[] => listedBy([own], codes)
  const subject = others.filter(({ nodeId }) => nodeId === details['nodeId'])
  switch (code) {
    case 'STORE_NODE_FLAPPING':
      return here(...machineFaults)
    case 'STORE_VOTER_AWAY':
      return [
        ...listedBy(subject, [...machineFaults, 'STORE_NODE_FLAPPING']),
        ...here('STORE_CERTIFICATE_EXPIRED', 'STORE_EVENT_LOOP_BLOCKED', 'STORE_NODE_FLAPPING'),
      ]
    case 'STORE_NO_LEADER':
      return [
        ...here(...machineFaults, 'STORE_CLUSTER_SPLIT', 'STORE_LOG_UNAVAILABLE'),
        ...listedBy(others, machineFaults),
        ...here('STORE_VOTER_AWAY'),
      ]
    case 'STORE_LOG_TIME_AHEAD':
      return here('STORE_CLOCK_SKEW')
    case 'STORE_NODE_BEHIND':
      return details['nodeId'] === own.nodeId
        ? here(...outages)
        : listedBy(subject, [...machineFaults, 'STORE_NODE_BEHIND'])
    case 'STORE_COMMANDS_STALLED':
      return [...here(...halts), ...listedBy(others, machineFaults)]
    case 'STORE_PURGE_INCOMPLETE':
      return 'members' in details ? here(...halts, 'STORE_VOTER_AWAY') : here(...halts)
    case 'STORE_CONSUMER_STALLED':
      // With an offset, its handler has failed.
      if ('offset' in details) return []
      return [
        ...here(...halts, 'STORE_INDEX_FAILED'),
        ...listedBy([own, ...others.filter(({ role }) => role === 'leader')], ['STORE_DISK_FULL']),
      ]
    case 'STORE_INDEX_PENDING':
    case 'STORE_PROJECTION_STALLED':
      return here(...halts, 'STORE_INDEX_FAILED')
    case 'STORE_MAINTENANCE_FAILED':
      return details['task'] === 'announcement' ? here(...halts) : []
    case 'STORE_ARCHIVE_STALLED':
    case 'STORE_PERIODIC_COMMAND_FAILED':
    case 'STORE_REWRITE_BLOCKED':
      return here(...halts)
    default:
      return []
  }
}

function listedBy(reports: readonly Report[], codes: readonly StoreProblemCode[]): Cause[] {
  const lists = ({ nodeId, problems }: Report, wanted: StoreProblemCode): boolean =>
    // A leader also lists the voters that are behind, which does not hold up its own work.
    problems.some(
      ({ code, details }) =>
        code === wanted && (code !== 'STORE_NODE_BEHIND' || details['nodeId'] === nodeId),
    )
  return codes.flatMap((code) =>
    reports.filter((report) => lists(report, code)).map(({ nodeId }) => ({ code, nodeId })),
  )
}
