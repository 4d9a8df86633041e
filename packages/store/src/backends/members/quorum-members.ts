import type { Clock } from '@quorate/base'
import { anonymousObserver, type RaftNode } from '@quorate/raft'
import type { Address } from '@quorate/transport'
import { StoreError } from '../../errors.ts'
import { requestFromLeader, exchange } from './leader-request.ts'
import { answerOnLeader } from './leader-members.ts'
import type { Members } from '../../protocol/members.ts'
import { type Member, type QuorumView, viewOf } from '../../protocol/quorum-view.ts'
import type { MembersReply, MembersRequest } from '../../protocol/messages/members-message.ts'

/** Dependencies of {@link QuorumMembers}. */
export interface QuorumMembersOptions {
  readonly raft: RaftNode
  readonly directoryId: string
  /** Where nodes are reached: this one, if it listens, and the others as they were found first. */
  readonly peers: Readonly<Record<number, Address>>
  readonly clock: Clock
  /** Milliseconds until a leader must have been found. */
  readonly timeoutMs: number
  /** Aborts when the node is closed. Pending calls reject with its reason. */
  readonly signal: AbortSignal
  readonly ask: (leaderId: number, request: Uint8Array) => Promise<Uint8Array>
  readonly whyNoLeader: () => string | undefined
  /** Whether `nodeOf` admits node `id` only as an observer. */
  readonly isExempt: ((id: number) => boolean) | undefined
}

/** Lists and changes the members of a quorum, through its leader. */
export class QuorumMembers implements Members {
  readonly #options: QuorumMembersOptions

  constructor(options: QuorumMembersOptions) {
    this.#options = options
  }

  view(): QuorumView {
    const { raft, peers } = this.#options
    return viewOf(raft, peers)
  }

  async list(): Promise<readonly Member[]> {
    return (await this.#request({ do: 'list' })) as readonly Member[]
  }

  async join(): Promise<void> {
    const { peers, directoryId, raft } = this.#options
    const address = peers[raft.id]
    if (raft.id === anonymousObserver || address === undefined)
      throw new StoreError(
        'STORE_MEMBERS_REFUSED',
        'a node needs an `id` and a listening address to become a voter',
      )
    await this.#request({ do: 'join', id: raft.id, directoryId, address })
  }

  async add(id: number, address: Address): Promise<void> {
    await this.#request({ do: 'add', id, address })
  }

  async remove(id: number, { force }: { readonly force?: boolean } = {}): Promise<void> {
    await this.#request({ do: 'remove', id, ...(force === true && { force }) })
  }

  async transferLeadership(to?: number): Promise<number> {
    return (await this.#request({ do: 'transfer', ...(to === undefined ? {} : { to }) })) as number
  }

  #request(request: MembersRequest): Promise<unknown> {
    return requestFromLeader({ ...this.#options, ask: (asked) => this.#ask(asked) }, request)
  }

  async #ask(request: MembersRequest): Promise<MembersReply> {
    const { raft, peers, ask, isExempt } = this.#options
    const { leaderId } = raft.leadership
    if (leaderId === undefined) return { elsewhere: true }
    if (leaderId === raft.id) return answerOnLeader(raft, peers, request, isExempt)
    return exchange(request, (bytes) => ask(leaderId, bytes))
  }
}
