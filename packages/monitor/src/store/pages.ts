// The data of each page, as JSON. The browser imports these types, so this file imports nothing.

/** The data by the name of its page, which is also its path under /api/. */
export interface Pages {
  overview: OverviewPage
  tables: { readonly tables: readonly TableRow[] }
  rows: RowsPage
  events: EventsPage
  consumers: { readonly consumers: readonly ConsumerRow[]; readonly total: number }
}

/** What an operator can do, and the command for it. */
export interface Action {
  readonly title: string
  readonly command: string
}

export interface MemberRow {
  readonly id: number
  readonly address?: string
  readonly isVoter: boolean
  readonly isLeader: boolean
  readonly offset?: number
  readonly ready?: boolean
}

export interface ProblemRow {
  /** The node whose message this is, and all that report the problem. */
  readonly nodeId: number
  readonly nodeIds: readonly number[]
  readonly code: string
  readonly sinceMs: number
  readonly message: string
  readonly cause?: { readonly code: string; readonly nodeId: number } | undefined
}

export interface OverviewPage {
  readonly nodeId: number
  readonly role: string
  readonly leaderId?: number
  readonly ready: boolean
  readonly offset: number
  readonly spareVoters?: number
  readonly freeBytes?: number
  readonly archive?: { readonly offset: number; readonly lagMs: number }
  readonly purge: { readonly stepsRemaining: number; readonly unpurgedSinceMs?: number }
  readonly members: readonly MemberRow[]
  readonly projections: readonly { readonly name: string; readonly offset: number }[]
  /** Of this node, and of the members that it reaches. */
  readonly problems: readonly ProblemRow[]
  readonly actions: readonly Action[]
}

interface TableRow {
  readonly name: string
  readonly projection?: string | undefined
  readonly storage: string
  readonly rows: number
  readonly key: readonly string[]
  readonly indexes: readonly (readonly string[])[]
}

interface RowsPage {
  readonly offset: number
  readonly fields: readonly string[]
  /** The text of each field; empty if the row lacks it. */
  readonly rows: readonly (readonly string[])[]
  readonly next: string | null
  /** There are more rows, and no next page. */
  readonly isPartial: boolean
  readonly actions: readonly Action[]
}

export interface EventRow {
  readonly offset: number
  readonly timeMs: number
  readonly type: string
  readonly tags: readonly string[]
  readonly data: string
  readonly metadata: string
}

interface EventsPage {
  /** Newest first. */
  readonly events: readonly EventRow[]
  /** The `until` parameter of the page with older events. */
  readonly older: number | null
  readonly actions: readonly Action[]
}

export interface ConsumerRow {
  readonly name: string
  readonly state: 'held' | 'free' | 'paused'
  /** The event of its last failure is still unhandled. */
  readonly isStuck: boolean
  readonly nodeId?: number | undefined
  readonly position: number
  readonly lagMs?: number | undefined
  readonly pending: number
  readonly parked: number
  readonly failure?:
    | { readonly offset: number; readonly timeMs: number; readonly code: string; readonly message?: string }
    | undefined
  readonly actions: readonly Action[]
}
