import type { Clock } from '@quorate/base'
import type { Transport } from '@quorate/transport'
import { healthOf } from '../../problems/backend-health.ts'
import type { Trouble } from '../../problems/problem.ts'
import type { Ordering } from '../../protocol/ordering.ts'
import type { StoreMeter } from '../metrics/store-meter.ts'
import { certificateTroubles } from './certificates.ts'
import { DiskLatency } from './disk-latency.ts'
import { Lapses } from './lapses.ts'
import type { ProcessMemory } from './memory-watch.ts'

/** What a node can learn about its machine. */
export interface MachinePorts {
  /** The time by which disks work and certificates expire. It passes also while a program's manual clock stands still, and does not race with it. */
  readonly clock: Pick<Clock, 'now' | 'wallTime'>
  /** Makes a small change durable. */
  readonly probeDisk?: (() => Promise<void>) | undefined
  /** Those whose certificates are watched. */
  readonly transports?: readonly Transport[]
  readonly memory?: ProcessMemory | undefined
}

/** Dependencies of {@link Vitals}. */
export interface VitalsOptions {
  readonly ordering: Ordering
  readonly clock: Clock
  readonly machine?: MachinePorts | undefined
  readonly meter: StoreMeter | undefined
}

/** What a node has seen at one check. */
export interface Observation {
  /** Milliseconds by which the check's timer was late. */
  readonly delayMs: number
  readonly isReady: boolean
  /** Only then does the disk of an idle node matter: another voter may stop, relying on it. */
  readonly hasPeers: boolean
}

/** A sync or a timer that is this many milliseconds late is a lapse. */
const slowMs = 1_000
/** A delay of the event loop that distorts the disk's latency. */
const distortingMs = 250
/** Checks from one look at the certificates to the next, which may read their files. */
const certificateChecks = 5

/** Watches a node's own disk, event loop, certificates and readiness. */
export class Vitals {
  readonly #options: VitalsOptions
  readonly #latency: DiskLatency
  readonly #disk = new Lapses()
  readonly #loop = new Lapses()
  readonly #readiness = new Lapses()
  #certificates: readonly Trouble[] = []
  #checks = 0

  constructor(options: VitalsOptions) {
    this.#options = options
    this.#latency = new DiskLatency((options.machine ?? options).clock)
  }

  get isSteady(): boolean {
    // Its open connections still work, but it could not reach a node that restarts.
    if (this.#certificates.some(({ code }) => code === 'STORE_CERTIFICATE_EXPIRED')) return false
    return this.#disk.isSteady && this.#loop.isSteady && this.#readiness.isSteady
  }

  /** Call it every second. */
  check({ delayMs, isReady, hasPeers }: Observation): void {
    const { ordering, machine, meter } = this.#options
    if (delayMs >= distortingMs) this.#latency.restart()
    const latencyMs = this.#latency.measure(
      healthOf(ordering)?.pendingWrite?.(),
      hasPeers ? machine?.probeDisk : undefined,
    )
    this.#disk.sample(latencyMs >= slowMs)
    this.#loop.sample(delayMs >= slowMs, true)
    this.#readiness.sample(!isReady)
    if (machine?.transports !== undefined && this.#checks++ % certificateChecks === 0)
      this.#certificates = certificateTroubles(machine.transports, ordering.nodeId, machine.clock.wallTime())
    meter?.set('store_disk_latency_seconds', latencyMs / 1_000)
    meter?.set('store_event_loop_delay_seconds', delayMs / 1_000)
  }

  *troubles(): Generator<Trouble | undefined, void, undefined> {
    const node = `node ${this.#options.ordering.nodeId}`
    if (this.#disk.lasts || this.#disk.repeats) {
      const message = `the disk of ${node} does not complete its syncs, or takes over a second for them; repair or replace it, or take other load off it`
      yield { code: 'STORE_DISK_STALLED', message }
    }
    if (this.#loop.repeats) {
      const message = `the event loop of ${node} keeps being blocked for over a second; profile the process, and check its CPU limit and its memory`
      yield { code: 'STORE_EVENT_LOOP_BLOCKED', message }
    }
    if (this.#readiness.repeats && !this.#readiness.lasts) {
      const message = `${node} keeps losing its readiness for seconds at a time; check its network and its load, and whether the leader keeps changing`
      yield { code: 'STORE_NODE_FLAPPING', message }
    }
    yield* this.#certificates
    yield this.#latency.trouble
  }
}
