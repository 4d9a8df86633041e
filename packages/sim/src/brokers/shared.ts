import type { Controller } from '@quorate/controller'
import type { ApplicationOptions } from '../cluster/application.ts'
import type { LeadingWatch } from '../coordination/checks/leading.ts'
import type { History } from './checks/history.ts'
import type { TopicCheck } from './checks/topics.ts'

/** What the processes of a cluster share: time, and what everybody knows who sees all of them at once. */
export interface Shared extends ApplicationOptions {
  readonly definition: Controller
  /** Milliseconds after which a silent broker is fenced. */
  readonly sessionTimeoutMs: number
  /** See `CommandLinkOptions`. */
  readonly answered: Set<string>
  readonly leading: LeadingWatch
  readonly history: History
  readonly topics: TopicCheck
}
