import { defineController } from '@quorate/controller'
import type { Application, ApplicationOptions } from '../cluster/application.ts'
import { LeadingWatch } from '../coordination/checks/leading.ts'
import type { BrokerProcess } from './broker-process.ts'
import { ConfigCheck } from './checks/configs.ts'
import { History } from './checks/history.ts'
import { LedTime } from './checks/led-time.ts'
import { SessionCheck } from './checks/sessions.ts'
import { missingIn } from './checks/settled.ts'
import { TopicCheck } from './checks/topics.ts'
import { ClusterMember } from './cluster-member.ts'
import type { BrokerExtension, Shared } from './shared.ts'

/** Milliseconds between two checks for convergence. */
const lookEveryMs = 100

/** A simulated cluster of controllers and brokers. */
export interface ClusterOfBrokers extends Application {
  /** Milliseconds after which a silent broker is fenced. */
  readonly sessionTimeoutMs: number
  /** What is committed. */
  readonly history: Pick<History, 'image'>
  /** The brokers whose processes run. */
  runningBrokers(): readonly BrokerProcess[]
}

/** Controllers on the voters, and brokers on the others; in some clusters on the voters too. */
export function brokers(options: ApplicationOptions, extension?: BrokerExtension): ClusterOfBrokers {
  const { monitor, fetchTimeoutMs, random } = options
  // The default ratio: a leader times out after two seconds, and a broker after nine.
  const sessionTimeoutMs = 4.5 * fetchTimeoutMs
  const leading = new LeadingWatch(monitor)
  const led = new LedTime(monitor, leading, sessionTimeoutMs / 8)
  const sessions = new SessionCheck({ ...options, leading, led, timeoutMs: sessionTimeoutMs })
  const history = new History((id, epoch) => monitor.check(() => sessions.fenced(id, epoch)))
  const shared: Shared = {
    ...options,
    // Small steps, so that a new leader often has to resume an operation.
    definition: defineController({
      sessionTimeoutMs,
      partitionsInTurn: random.pick([2, 500]),
      balancer: extension?.balancing?.settings,
    }),
    sessionTimeoutMs,
    answered: new Set(),
    leading,
    history,
    topics: new TopicCheck(),
    configs: new ConfigCheck(),
    extension,
  }
  const areCombined = random.chance(0.5) && extension?.allowsCombinedNodes !== false
  let running: ClusterMember[] = []
  let missing: { readonly atMs: number; readonly what: string | undefined } = { atMs: -Infinity, what: 'all' }
  const runningBrokers = (): BrokerProcess[] =>
    running.flatMap(({ broker }) => (broker?.isRunning === true ? [broker] : []))
  return {
    sessionTimeoutMs,
    history,
    runningBrokers,
    outlastsFaults: extension === undefined,
    start: (host) => {
      const member = new ClusterMember(host, shared, areCombined || host.node.id > 100)
      running = [...running.filter((other) => other.host.isCurrent), member]
      if (member.broker !== undefined) sessions.begins(member.broker)
      return member
    },
    openClient: (random) => ({
      step: () => {
        const current = running.filter(({ host }) => host.isCurrent)
        if (current.length > 0) random.pick(current).administer()
      },
    }),
    afterEvent: () => {
      monitor.check(() => sessions.afterEvent(history))
      if (history.image !== undefined) extension?.afterEvent(history.image)
    },
    missing: () => {
      const { image } = history
      if (image === undefined || monitor.nowMs < missing.atMs + lookEveryMs) return missing.what
      // A store that refuses to open for a damaged disk gets no broker in a real process.
      const extra = extension?.missing(image)
      const what =
        missingIn(
          image,
          runningBrokers().filter(({ host }) => host.node.status !== undefined),
        ) ?? extra
      if (what === undefined) monitor.check(() => shared.topics.check(image))
      missing = { atMs: monitor.nowMs, what }
      return what
    },
  }
}
