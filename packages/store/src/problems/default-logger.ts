import type { Clock, Logger } from '@quorate/base'
import { processWarnings } from '@quorate/base/internal'

/** The warnings of Raft that mean that data is at risk. */
const raftCodes: ReadonlySet<string> = new Set([
  'DUPLICATE_PROCESS',
  'HISTORY_UNREADABLE',
  'RAFT_VOTER_UNLISTED',
  'UNVERIFIED_TRUNCATION',
  'VOTER_DIRECTORY_UNKNOWN',
  'VOTER_ROLLED_BACK',
])

/** The warnings of the default transport and of the monitor's listener. */
const transportCodes: ReadonlySet<string> = new Set([
  'TRANSPORT_LISTENER_FULL',
  'TRANSPORT_PEER_WITHOUT_SECRET',
  'TRANSPORT_RENEWAL_FAILED',
])

/** The logger of a store or client that has none: it emits every warning or error with a code of the store as a process warning. */
export function defaultLogger(clock: Clock): Logger {
  return processWarnings(
    (code) => code.startsWith('STORE_') || raftCodes.has(code) || transportCodes.has(code),
    clock,
  )
}
