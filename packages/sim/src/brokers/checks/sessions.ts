import { check } from '../../checks/violation.ts'
import type { ApplicationOptions } from '../../cluster/application.ts'
import type { LeadingWatch } from '../../coordination/checks/leading.ts'
import { Progress } from '../../coordination/checks/progress.ts'
import type { BrokerProcess } from '../broker-process.ts'
import type { LedTime } from './led-time.ts'
import type { History } from './history.ts'

/** Session timeouts for which a broker must have been healthy before fencing it is a violation. */
const wellFor = 1.5
/** Session timeouts with a leader after which a crashed broker must be fenced. */
const deadFor = 2
/** Extra milliseconds, for a commit on a slow disk. */
const slackMs = 1_500
/** Milliseconds between two checks. */
const lookEveryMs = 50

interface Known {
  readonly process: BrokerProcess
  readonly progress: Progress
  brokerEpoch: number | undefined
  /** The total time with a leader when it was last seen running. */
  aliveLedMs: number
  /** Since when it has been healthy, and the total time with a leader then. */
  readonly well: { sinceMs: number; ledMs: number }
}

/** Dependencies of the check. */
export interface SessionCheckOptions extends Pick<ApplicationOptions, 'monitor' | 'minClockRate'> {
  readonly leading: LeadingWatch
  readonly led: LedTime
  readonly timeoutMs: number
}

/** Checks that crashed brokers are fenced in time, that healthy ones are not, and that isolated ones fence themselves. */
export class SessionCheck {
  readonly #options: SessionCheckOptions
  #known: Known[] = []
  /** The total time with a leader when each sweep last advanced. */
  #sweepsLedMs = new Map<string, number>()
  #lookedMs = 0

  constructor(options: SessionCheckOptions) {
    this.#options = options
  }

  /** A broker was started. */
  begins(process: BrokerProcess): void {
    const { monitor, leading, led } = this.#options
    const progress = new Progress(monitor, process.host.node, leading)
    this.#known.push({
      process,
      progress,
      brokerEpoch: undefined,
      aliveLedMs: led.ms,
      well: { sinceMs: -1, ledMs: 0 },
    })
  }

  /** The controllers have fenced a broker that was unfenced. */
  fenced(brokerId: number, brokerEpoch: number): void {
    const { monitor, timeoutMs } = this.#options
    const known = this.#known.find(
      ({ process, brokerEpoch: own }) => process.host.node.id === brokerId && own === brokerEpoch,
    )
    if (known === undefined || known.process.isLeaving) return
    const { process } = known
    if (!process.isRunning) {
      monitor.reach.deadBrokersFenced += 1
      return
    }
    monitor.reach.livingBrokersFenced += 1
    const wellMs = this.#wellMs(known)
    check(
      wellMs < wellFor * timeoutMs,
      'a live, connected process keeps its session',
      () => `broker ${brokerId} is fenced, but was healthy for ${Math.round(wellMs)} ms`,
    )
  }

  /** How long a broker has been healthy while there was a leader; a paused leader receives no heartbeats. Call it repeatedly. */
  #wellMs({ process, progress, well }: Known): number {
    const { monitor, led } = this.#options
    const { id, runningSinceMs } = process.host.node
    const sinceMs = Math.max(monitor.heardSinceMs(id), runningSinceMs, progress.sinceMs)
    if (sinceMs !== well.sinceMs) Object.assign(well, { sinceMs, ledMs: led.ms })
    return Math.min(led.ms - well.ledMs, monitor.nowMs - sinceMs)
  }

  /** A sweep must continue under any leader, even if its broker is not there to request it. */
  #checkSweeps({ image }: History): void {
    const { ms } = this.#options.led
    const sweeps = Array.from(image?.sweeps ?? [], (sweep) => JSON.stringify(sweep))
    this.#sweepsLedMs = new Map(sweeps.map((sweep) => [sweep, this.#sweepsLedMs.get(sweep) ?? ms]))
    for (const [sweep, sinceMs] of this.#sweepsLedMs)
      check(ms - sinceMs < slackMs, 'a fenced broker leads nothing', () => `no controller resumes ${sweep}`)
  }

  /** @param history - what is committed */
  afterEvent(history: History): void {
    const { image } = history
    const { monitor, led, timeoutMs, minClockRate } = this.#options
    const { nowMs } = monitor
    if (nowMs < this.#lookedMs + lookEveryMs) return
    const lastMs = this.#lookedMs
    this.#lookedMs = nowMs
    led.look()
    this.#checkSweeps(history)
    for (const known of this.#known) {
      const { process, brokerEpoch } = known
      const { id } = process.host.node
      if (process.isRunning) {
        this.#wellMs(known)
        known.brokerEpoch = process.broker?.brokerEpoch ?? brokerEpoch
        known.aliveLedMs = led.ms
        check(
          process.broker?.serving !== true || nowMs - process.answeredMs <= timeoutMs / minClockRate + 1,
          'an isolated broker stops serving',
          () =>
            `broker ${id} still serves ${Math.round(nowMs - process.answeredMs)} ms after its last heartbeat response`,
        )
        continue
      }
      // A heartbeat runs after its fetch has read the log, which on a stalled disk can end long after the crash.
      if (monitor.attachmentMs(id) >= lastMs) known.aliveLedMs = led.ms
      const row = image?.brokers.get(id)
      check(
        led.ms - known.aliveLedMs < deadFor * timeoutMs + slackMs ||
          row?.brokerEpoch !== brokerEpoch ||
          row?.fenced !== false,
        'the session of a crashed process expires',
        () =>
          `broker ${id} crashed, but is unfenced after ${Math.round(led.ms - known.aliveLedMs)} ms with an active controller`,
      )
    }
    this.#known = this.#known.filter(
      ({ process, brokerEpoch }) =>
        process.host.isCurrent || image?.brokers.get(process.host.node.id)?.brokerEpoch === brokerEpoch,
    )
  }
}
