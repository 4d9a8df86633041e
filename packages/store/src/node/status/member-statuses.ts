import { type Clock, errorCode } from '@quorate/base'
import { within } from '@quorate/base/internal'
import { bounds } from '../../problems/problem.ts'
import { decodeReadiness, encodeStatusQuestion } from '../../protocol/messages/status-message.ts'
import { decodeView, encodeViewQuestion } from '../../protocol/messages/view-message.ts'
import type { Ordering } from '../../protocol/ordering.ts'
import type { Member, QuorumView } from '../../protocol/quorum-view.ts'
import type { MemberStatus, Readiness } from '../../protocol/status.ts'

/** Milliseconds for which a status waits for the other members. */
const waitMs = 1_000
/** Milliseconds between the leader's requests to a voter that responds. */
const watchMs = 10_000

/** Asks the members of a quorum about themselves, which needs no leader. */
export class MemberStatuses {
  readonly #ordering: Pick<Ordering, 'ask'>
  readonly #clock: Clock
  /**
   * The requests in flight, by node id. An unresponsive member gets one at a time, however often the status
   * is read.
   */
  readonly #asking = new Map<number, Promise<Readiness | undefined>>()
  /** On the leader, by voter: when to ask it next, and since when it has not responded. */
  readonly #watched = new Map<number, { nextMs: number; silentSinceMs: number | undefined }>()

  constructor({ ordering, clock }: { readonly ordering: Pick<Ordering, 'ask'>; readonly clock: Clock }) {
    this.#ordering = ordering
    this.#clock = clock
  }

  /**
   * The voters that the leader has failed to reach for too long. Such a voter may still fetch and so look
   * healthy, but no voter could follow it if it were elected.
   */
  get unreachable(): number[] {
    const sinceMs = this.#clock.now() - bounds.stallMs
    return [...this.#watched]
      .filter(([, { silentSinceMs = Infinity }]) => silentSinceMs <= sinceMs)
      .map(([id]) => id)
  }

  /** Call it every second. */
  watch({ nodeId, leaderId, members }: QuorumView): void {
    const voters = members.filter(
      ({ id, isVoter, address }) => nodeId === leaderId && id !== nodeId && isVoter && address !== undefined,
    )
    const nowMs = this.#clock.now()
    for (const id of this.#watched.keys())
      if (!voters.some((voter) => voter.id === id)) this.#watched.delete(id)
    for (const { id } of voters) {
      const watched = this.#watched.get(id) ?? { nextMs: nowMs + watchMs, silentSinceMs: undefined }
      this.#watched.set(id, watched)
      if (nowMs < watched.nextMs) continue
      watched.nextMs = Infinity
      watched.silentSinceMs = watched.silentSinceMs ?? nowMs
      // Ask for the view rather than the readiness, because earlier releases know that request too.
      void this.#requestView(id).then((response) => {
        watched.nextMs = response === undefined ? 0 : this.#clock.now() + watchMs
        if (response !== undefined) watched.silentSinceMs = undefined
      })
    }
  }

  /** @param own - what this node would respond */
  async list({ nodeId, members }: QuorumView, own: () => Readiness): Promise<MemberStatus[]> {
    const ask = ({ id, address }: Member): Promise<Readiness | undefined> | undefined =>
      id === nodeId || address === undefined ? undefined : within(this.#clock, waitMs, this.#ask(id))
    const responses = await Promise.all(members.map(async (member) => ask(member)))
    const isUnreachable = responses.some((response) => response?.unreachable?.includes(nodeId))
    return members.map(({ id, address, isVoter, isLeader, directoryId }, index) => {
      const response = id === nodeId ? own() : responses[index]
      // Use a response only if its directory id matches. A node on a new disk has the same id as the voter
      // that it replaces, which would otherwise look ready.
      const isIt = response !== undefined && response.directoryId === (directoryId ?? response.directoryId)
      const known = isIt
        ? { offset: response.offset, ready: response.ready && !(id === nodeId && isUnreachable) }
        : {}
      return { id, ...(address !== undefined && { address }), isVoter, isLeader, ...known }
    })
  }

  #ask(id: number): Promise<Readiness | undefined> {
    const asking = this.#asking.get(id) ?? this.#request(id).finally(() => this.#asking.delete(id))
    this.#asking.set(id, asking)
    return asking
  }

  /** @returns undefined without a response, which the status shows by leaving the member's fields out */
  async #request(id: number): Promise<Readiness | undefined> {
    try {
      return decodeReadiness(await this.#ordering.ask(id, encodeStatusQuestion('readiness')))
    } catch (error) {
      // An earlier release responds with RPC_INTERNAL to a request that it does not know, so ask for its view instead.
      return errorCode(error) === 'RPC_INTERNAL' ? this.#requestView(id) : undefined
    }
  }

  async #requestView(id: number): Promise<Readiness | undefined> {
    try {
      const { directoryId, offset, leaderId } = decodeView(await this.#ordering.ask(id, encodeViewQuestion()))
      return { directoryId, offset, ready: leaderId !== undefined }
    } catch {
      return undefined
    }
  }
}

/** See `StoreStatus.spareVoters`. */
export function spareVoters(members: readonly MemberStatus[]): number {
  const voters = members.filter(({ isVoter }) => isVoter)
  return Math.max(0, voters.filter(({ ready }) => ready === true).length - Math.floor(voters.length / 2) - 1)
}
