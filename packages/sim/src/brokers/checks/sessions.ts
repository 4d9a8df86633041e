import { check } from '../../checks/violation.ts'
import type { ApplicationOptions } from '../../cluster/application.ts'
import type { LeadingWatch } from '../../coordination/checks/leading.ts'
import { Progress } from '../../coordination/checks/progress.ts'
import type { BrokerProcess } from '../broker-process.ts'
import type { LedTime } from './led-time.ts'
import type { History } from './history.ts'

/** Sessions for which a broker has to have been well, before it must not be fenced. */
const wellFor = 1.5
/** Sessions after which the dead are fenced, while somebody leads. */
const deadFor = 2
/** Milliseconds beside that: a commit on a slow disk. */
const slackMs = 1_500
/** Milliseconds between two looks. */
const lookEveryMs = 50

interface Known {
  readonly process: BrokerProcess
  readonly progress: Progress
  brokerEpoch: number | undefined
  /** How long somebody had led when it was last seen to run. */
  aliveLedMs: number
  /** Since when it has been well, and how long somebody had led then. */
  readonly well: { sinceMs: number; ledMs: number }
}

/** What the check is made of. */
export interface SessionCheckOptions extends Pick<ApplicationOptions, 'monitor' | 'minClockRate'> {
  readonly leading: LeadingWatch
  readonly led: LedTime
  readonly timeoutMs: number
}

/** When brokers are fenced: the dead in time, and the living not at all; and whether they notice themselves. */
export class SessionCheck {
  readonly #options: SessionCheckOptions
  #known: Known[] = []
  /** How long somebody had led when each sweep came to where it is. */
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

  /** The controllers have fenced a broker that was let in. */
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

  /** For how long a broker has been well while somebody led: a leader that is stopped hears nobody. To be asked again and again. */
  #wellMs({ process, progress, well }: Known): number {
    const { monitor, led } = this.#options
    const { id, runningSinceMs } = process.host.node
    const sinceMs = Math.max(monitor.heardSinceMs(id), runningSinceMs, progress.sinceMs)
    if (sinceMs !== well.sinceMs) Object.assign(well, { sinceMs, ledMs: led.ms })
    return Math.min(led.ms - well.ledMs, monitor.nowMs - sinceMs)
  }

  /** Partitions follow their broker under whoever leads, also if the broker is not there to ask for it. */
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
