import { choice, ignored, integer, positive, seedFlag } from '../runner/flags.ts'

/** What a campaign against a cluster needs. */
export interface CampaignOptions {
  readonly nodes: number
  readonly minutes: number
  /** What keeps the log, where that can be chosen. @default 'quorum' */
  readonly log?: string
  /** Repeats the calls and the faults; when exactly they meet is up to the machine. */
  readonly seed: number
  /** Takes the data of the nodes, what they print, and the history of what went wrong. */
  readonly directory: string
}

/** The flags of a campaign against a cluster. */
export const clusterFlags = {
  nodes: integer(3, 'voters'),
  minutes: positive(10, 'how long faults are injected'),
  log: choice(['quorum'], 'what keeps the log'),
  from: ignored(),
  seed: seedFlag,
}
