import type { Cancel, Clock } from '@quorate/base'
import type { ReleaseFeature } from '../../protocol/ordering.ts'
import type { Leader } from './entry-codec.ts'

/** The addresses of resignations that are probes, the oldest feature first. Part of the format. */
const probeAddresses: Readonly<Record<ReleaseFeature, string>> = {
  history: 'probe',
  'stored-tags': 'probe:stored-tags',
  'consumer-options': 'probe:consumer-options',
}
/** Milliseconds that the log stays without a leader: longer than any `pollIntervalMs`. */
const probeMs = 1_500
/**
 * Milliseconds within which a displaced leader notices that. It does not poll, so this covers a heartbeat interval and a
 * `pollIntervalMs`. It is shorter than a takeover.
 */
const displacedMs = 2_600
/** Milliseconds for which a found process is assumed to be still running. Each probe that finds one again waits longer. */
const foundMs = { min: 3_000, factor: 1.5, max: 900_000 }

/** Whether a resignation is a probe for a feature of this release, to which it does not react. */
function isProbe({ nodeId, address }: Leader): boolean {
  return nodeId === 0 && Object.values(probeAddresses).includes(address ?? '')
}

/** Whether the leader has resigned in order to be replaced. */
export function hasResigned(leader: Leader | undefined): boolean {
  return leader?.nodeId === 0 && !isProbe(leader)
}

/**
 * Finds processes of earlier releases on a shared log, which has no list of members.
 *
 * The leader resigns with an entry that names a feature. A process without that feature ignores the name and claims the
 * leadership at once, while the others wait. If no claim arrives, the former leader takes over again.
 */
export class ReleaseProbe {
  readonly #clock: Clock
  readonly #claim: () => void
  /** The feature of the probe that the leader must append next. */
  #due: ReleaseFeature | undefined
  /** Set while this node's probe is the last change of leader. */
  #waiting: { readonly feature: ReleaseFeature; readonly cancel: Cancel } | undefined
  /** For each feature, a term that no older process can have seen begin. The first entry of a log starts one. */
  readonly #clearTerms: Record<ReleaseFeature, number> = {
    history: 1,
    'stored-tags': 1,
    'consumer-options': 1,
  }
  readonly #found = new Map<ReleaseFeature, { readonly atMs: number; readonly forMs: number }>()
  #leaderId = 0
  /** The node whose probe for `consumer-options` is the last change of leader. */
  #proberId: number | undefined
  #hasConsumerOptions = false
  #displacedAtMs = -Infinity

  constructor(clock: Clock, claim: () => void) {
    this.#clock = clock
    this.#claim = claim
  }

  /** Whether a process without `feature` is running, for the leader of `term`. If that is unknown, a probe becomes due. */
  verdict(feature: ReleaseFeature, term: number): boolean | undefined {
    if (feature === 'consumer-options' && this.#hasConsumerOptions) return false
    // A release with a feature has the earlier ones.
    const features = Object.keys(probeAddresses) as ReleaseFeature[]
    if (features.slice(features.indexOf(feature)).some((each) => term === this.#clearTerms[each]))
      return false
    const found = this.#found.get(feature)
    if (found !== undefined && this.#clock.now() - found.atMs < found.forMs) return true
    this.#due ??= feature
    return undefined
  }

  /** The probe that the leader must append as entry `term`, if one is due. */
  due(term: number): Leader | undefined {
    return this.#due && { term, nodeId: 0, address: probeAddresses[this.#due] }
  }

  /** An entry changed the leader. @param isOwn - this node appended it */
  leaderChanged(leader: Leader, isOwn: boolean): void {
    const nowMs = this.#clock.now()
    const probed = this.#waiting?.feature
    const due = this.#due
    this.cancel()
    if (this.#leaderId !== 0 && leader.nodeId !== 0 && leader.nodeId !== this.#leaderId)
      this.#displacedAtMs = nowMs
    // Without a listener, a consumer's request comes in a term of its own process, so that result holds for every node and later term.
    this.#hasConsumerOptions ||= leader.nodeId === this.#proberId
    this.#proberId =
      isProbe(leader) && leader.address === probeAddresses['consumer-options'] && this.#leaderId !== 0
        ? this.#leaderId
        : undefined
    this.#leaderId = leader.nodeId
    if (probed !== undefined && isOwn) this.#clearTerms[probed] = leader.term
    else if (probed !== undefined) {
      const forMs = Math.min(foundMs.max, foundMs.factor * (this.#found.get(probed)?.forMs ?? 0))
      this.#found.set(probed, { atMs: nowMs, forMs: forMs || foundMs.min })
    }
    // A process has closed, and may have been the older one.
    if (hasResigned(leader)) this.#found.clear()
    if (!isOwn || !isProbe(leader) || due === undefined) return
    const waitMs = Math.max(probeMs, this.#displacedAtMs + displacedMs - nowMs)
    this.#waiting = { feature: due, cancel: this.#clock.setTimer(waitMs, this.#claim) }
  }

  cancel(): void {
    this.#due = undefined
    this.#waiting?.cancel()
    this.#waiting = undefined
  }
}
