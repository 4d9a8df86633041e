import type { ApplicationOptions } from '../cluster/application.ts'
import type { HoldCheck } from './checks/holds.ts'
import type { History } from './checks/history.ts'
import type { LeadingWatch } from './checks/leading.ts'
import type { SessionCheck } from './checks/sessions.ts'
import type { SettingCheck } from './checks/settings.ts'
import type { Resource } from './resource.ts'

/** The state that the instances of a cluster share: time, and the checkers' global view. */
export interface Shared extends ApplicationOptions {
  /** Milliseconds that a session lasts. */
  readonly sessionTimeoutMs: number
  readonly answered: Set<string>
  readonly leading: LeadingWatch
  readonly history: History
  readonly sessions: SessionCheck
  readonly holds: HoldCheck
  readonly settings: SettingCheck
  readonly resource: Resource
  /** The runs that were granted: the task and its due time. */
  readonly claimed: Set<string>
}
