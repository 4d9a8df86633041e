import type { Broker, BrokerOptions } from '@quorate/broker'
import type { BalancerSettings, Controller, ControllerImage } from '@quorate/controller'
import type { Store } from '@quorate/store'
import type { ApplicationOptions, Host } from '../cluster/application.ts'
import type { LeadingWatch } from '../coordination/checks/leading.ts'
import type { ConfigCheck } from './checks/configs.ts'
import type { History } from './checks/history.ts'
import type { TopicCheck } from './checks/topics.ts'

/** Makes the brokers of a cluster do more, on topics of its own. No other topics are created or deleted then. */
export interface BrokerExtension {
  /** Whether voters may be brokers too. A network partition concerns only the other brokers. */
  readonly allowsCombinedNodes: boolean
  /** Present if the controllers run the balancer. */
  readonly balancing?: { readonly settings: BalancerSettings } | undefined
  /** Further options for the broker of a new process. */
  brokerOptions(
    host: Host,
    store: Store<Controller>,
    broker: () => Broker | undefined,
  ): Partial<BrokerOptions>
  /** Called with the newest committed metadata. */
  afterEvent(image: ControllerImage): void
  /** See `Application.missing`. */
  missing(image: ControllerImage): string | undefined
}

/** The state that the processes of a cluster share: time, and the checkers' global view. */
export interface Shared extends ApplicationOptions {
  readonly definition: Controller
  /** Milliseconds after which a silent broker is fenced. */
  readonly sessionTimeoutMs: number
  /** See `CommandLinkOptions`. */
  readonly answered: Set<string>
  readonly leading: LeadingWatch
  readonly history: History
  readonly topics: TopicCheck
  readonly configs: ConfigCheck
  readonly extension: BrokerExtension | undefined
}
