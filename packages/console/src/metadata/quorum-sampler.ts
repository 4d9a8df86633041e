import { type Clock, errorCode, type Logger } from '@quorate/base'
import { within } from '@quorate/base/internal'
import type { Controller } from '@quorate/controller'
import type { Member, Store } from '@quorate/store'
import type { ClusterPage } from '../pages.ts'

/** What the active controller knows of a node. */
export interface NodeSample {
  readonly isLeader: boolean
  readonly isReachable: boolean
  readonly lagOffsets: number | null
  /** The time since the node last had the whole log. */
  readonly lagMs: number | null
}

type Sample = ReadonlyMap<number, NodeSample>

interface SamplerOptions {
  readonly store: Store<Controller>
  readonly unreachableAfterMs: number
  readonly clock: Clock
  readonly logger: Logger
}

const maxSamples = 120
const maxSeries = 8
/** Brokers sample only this long after a request, so that a large cluster does not poll its leader from every node. */
const watchedForMs = 600_000
const firstSampleWaitMs = 1_000

/** Asks the active controller for the lag of all nodes, and keeps the last two minutes. */
export class QuorumSampler {
  readonly #options: SamplerOptions
  readonly #history: (Sample | undefined)[] = []
  #latest: { readonly sample: Sample; readonly atMs: number } | undefined
  #request: Promise<void> | undefined
  #watchedUntilMs = -Infinity

  constructor(options: SamplerOptions) {
    this.#options = options
  }

  /** Call it once a second. */
  sample(): void {
    const { store, clock } = this.#options
    const { nodeId, members } = store.members.view()
    if (clock.now() > this.#watchedUntilMs && !members.some(({ id, isVoter }) => isVoter && id === nodeId)) {
      this.#history.length = 0
      return
    }
    if (this.#history.push(this.#fresh()) > maxSamples) this.#history.shift()
    void this.#refresh()
  }

  /** The latest sample, or undefined if no active controller has responded recently. */
  async current(): Promise<Sample | undefined> {
    const { clock } = this.#options
    this.#watchedUntilMs = clock.now() + watchedForMs
    if (this.#fresh() === undefined) await within(clock, firstSampleWaitMs, this.#refresh())
    return this.#fresh()
  }

  /** The lag over time. In a large cluster, only that of the nodes with the highest peaks. */
  history(): ClusterPage['lag'] {
    const peaks = new Map<number, number>()
    for (const sample of this.#history)
      for (const [id, { lagMs }] of sample ?? []) peaks.set(id, Math.max(peaks.get(id) ?? 0, lagMs ?? 0))
    const ids = [...peaks]
      .toSorted((a, b) => b[1] - a[1] || a[0] - b[0])
      .slice(0, maxSeries)
      .map(([id]) => id)
    const series = ids
      .toSorted((a, b) => a - b)
      .map((id) => ({
        id,
        offsets: this.#history.map((sample) => sample?.get(id)?.lagOffsets ?? null),
        ms: this.#history.map((sample) => sample?.get(id)?.lagMs ?? null),
      }))
    return { seconds: maxSamples, series }
  }

  #fresh(): Sample | undefined {
    const { clock, unreachableAfterMs } = this.#options
    return this.#latest && clock.now() - this.#latest.atMs <= unreachableAfterMs
      ? this.#latest.sample
      : undefined
  }

  #refresh(): Promise<void> {
    return (this.#request ??= this.#ask().finally(() => (this.#request = undefined)))
  }

  async #ask(): Promise<void> {
    const { store, clock, logger } = this.#options
    try {
      const members = await store.members.list()
      const { brokers, controllers } = store.image
      // Other observers are clients that follow the log, or controllers that were removed from the quorum and stopped.
      const isNode = (one: Member): boolean =>
        one.isVoter ||
        brokers.get(one.id) !== undefined ||
        (controllers.get(one.id) !== undefined && this.#sampleOf(one).isReachable)
      const nodes = members
        .filter(isNode)
        // A node with a replaced disk is briefly listed twice. The entry that was heard last wins.
        .toSorted((a, b) => (b.silentMs ?? Number.MAX_VALUE) - (a.silentMs ?? Number.MAX_VALUE))
      this.#latest = { sample: new Map(nodes.map((one) => [one.id, this.#sampleOf(one)])), atMs: clock.now() }
    } catch (err) {
      // The page reports a missing leader.
      if (errorCode(err) !== 'STORE_NO_LEADER' && errorCode(err) !== 'STORE_CLOSED')
        logger.warn({ err }, 'the console cannot list the members of the quorum')
    }
  }

  #sampleOf({ isLeader, lag, silentMs = Infinity, caughtUpAgoMs }: Member): NodeSample {
    const isReachable = silentMs <= this.#options.unreachableAfterMs
    // An idle node's fetch waits at the leader, which is not lag.
    const lagMs = lag === 0 && isReachable ? 0 : caughtUpAgoMs
    return {
      isLeader,
      isReachable,
      lagOffsets: lag ?? null,
      lagMs: lagMs === undefined ? null : Math.round(lagMs),
    }
  }
}
