import { errorCode } from '@quorate/base'
import { within } from '@quorate/base/internal'
import type { Report } from '../../problems/causes.ts'
import type { Trouble } from '../../problems/problem.ts'
import type { Ordering } from '../../protocol/ordering.ts'
import type { Member, QuorumView } from '../../protocol/quorum-view.ts'
import type { MemberStatus, Readiness, StoreStatus } from '../../protocol/status.ts'
import type { ClockWatch } from './clock-watch.ts'
import { Peer } from './peer.ts'
import { spareVoters } from './spare-voters.ts'
import { isOlderRelease } from '../../protocol/older-release.ts'

/** Milliseconds for which a status waits for the other members. */
const waitMs = 1_000

/** Asks the members of a quorum about themselves, which needs no leader. A voter asks the other voters every second. */
export class MemberStatuses {
  readonly #ordering: Pick<Ordering, 'ask' | 'nodeId'>
  readonly #clocks: ClockWatch
  readonly #peers = new Map<number, Peer>()
  /** The other voters, if this node is one. */
  #watched: readonly Peer[] = []

  constructor(options: { readonly ordering: Pick<Ordering, 'ask' | 'nodeId'>; readonly clocks: ClockWatch }) {
    this.#ordering = options.ordering
    this.#clocks = options.clocks
  }

  /** Whether this node votes beside others. */
  get hasPeers(): boolean {
    return this.#watched.length > 0
  }

  /** What the other voters have last said about themselves. */
  get reports(): Report[] {
    return this.#watched.flatMap(({ report }) => report?.status ?? [])
  }

  /** This node's links to the other voters, for its readiness. */
  get links(): Pick<Readiness, 'doubts'> {
    return {
      // A node of another store may respond at the address of a voter, even with its id.
      doubts: this.#watched
        .filter((peer) => !peer.link.isSteady || !from(peer, peer.report))
        .map(({ id }) => id),
    }
  }

  /** Call it every second. */
  watch({ nodeId, directoryId, members }: QuorumView): void {
    const others = members.filter((member) => member.id !== nodeId && member.address !== undefined)
    const votes = members.some((member) => member.isVoter && member.directoryId === directoryId)
    for (const id of this.#peers.keys()) if (others.every((other) => other.id !== id)) this.#peers.delete(id)
    this.#watched = others
      .filter(({ isVoter }) => votes && isVoter)
      .map(({ id, directoryId: its }) => Object.assign(this.#peer(id), { directoryId: its }))
    const compare = (): void => this.#clocks.compare(nodeId, this.#watched)
    for (const peer of this.#watched) {
      peer.check()
      void peer.ask().then(compare)
    }
    compare()
  }

  /** A voter that this node cannot reach may still follow the leader. But neither of the two could follow the other. */
  troubles(): Trouble[] {
    return this.#watched
      .filter(({ link }) => link.lasts || link.repeats)
      .map((peer) => ({
        code: 'STORE_VOTER_AWAY',
        message: this.#whyAway(peer),
        details: { nodeId: peer.id },
      }))
  }

  /** @param own - what this node would respond */
  async list(
    { nodeId, members }: QuorumView,
    own: () => Readiness,
  ): Promise<Pick<StoreStatus, 'members' | 'spareVoters'>> {
    const ask = ({ id, address }: Member): Promise<Readiness | undefined> | undefined =>
      id === nodeId || address === undefined
        ? undefined
        : within(this.#clocks.own, waitMs, this.#peer(id).ask())
    const responses = await Promise.all(members.map(async (member) => ask(member)))
    const reports = members.map((member, index) =>
      from(member, member.id === nodeId ? own() : responses[index]),
    )
    const listed = members.map((member, index): MemberStatus => {
      const { id, address, isVoter, isLeader } = member
      const report = reports[index]
      // A member whose event loop is blocked responds late, and its last report says why.
      const last = this.#watched.find((peer) => peer.id === id)?.report
      // One on a new disk is not this member yet, and its problems say so.
      const status = id === nodeId ? undefined : (responses[index] ?? last)?.status
      return {
        id,
        ...(address !== undefined && { address }),
        isVoter,
        isLeader,
        ...(report && { offset: report.offset, ready: report.ready }),
        ...(status && { status: structuredClone(status) }),
      }
    })
    const voters = members.flatMap(({ id, isVoter }, index) => {
      const { isSteady = false, doubts = [] } = reports[index] ?? {}
      return isVoter ? [{ id, isSteady, doubts }] : []
    })
    return { members: listed, spareVoters: spareVoters(voters) }
  }

  #peer(id: number): Peer {
    return this.#peers.getOrInsertComputed(id, () => new Peer(id, this.#ordering, this.#clocks.own))
  }

  #whyAway({ id, link, report, failure, restarts }: Peer): string {
    if (report === undefined && isOlderRelease(failure)) return failure.message
    if (!link.lasts && restarts > 1)
      return `voter ${id} keeps restarting; read its log, and check its memory limit and its liveness probe`
    const { nodeId } = this.#ordering
    const witness = this.#watched.find(
      (other) => other.id !== id && other.report?.doubts?.includes(id) === false,
    )
    const what = `node ${nodeId} ${link.lasts ? 'cannot reach' : 'keeps losing contact with'} voter ${id}`
    const advice =
      errorCode(failure) === 'TRANSPORT_UNTRUSTED'
        ? 'Give both the same secret, or renew or correct that certificate'
        : witness === undefined
          ? `Check that node ${id} runs, and its network and its address in \`peers\`, or remove it`
          : `Node ${witness.id} reaches it, so open the network between nodes ${nodeId} and ${id}, or correct \`peers\` on node ${nodeId}`
    return `${what}: ${failure?.message ?? 'it responds late'}. ${advice}`
  }
}

/** A node on a new disk has the id of the voter that it replaces, which would otherwise look ready. */
function from({ directoryId }: Member | Peer, report: Readiness | undefined): Readiness | undefined {
  return report?.directoryId === (directoryId ?? report?.directoryId) ? report : undefined
}
