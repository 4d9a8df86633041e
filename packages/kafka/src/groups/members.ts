import { type Failure, failure } from '../failure.ts'
import type { Ticket } from '../machine/machine.ts'
import type { MemberIdentity } from './events.ts'

/** An assignment strategy that a member supports, with its subscription. The coordinator does not interpret `metadata`. */
export interface Protocol {
  readonly name: string
  readonly metadata: Uint8Array
}

/** What a member declares when it joins. */
export interface Profile {
  readonly memberId: string
  readonly instanceId: string | null
  readonly clientId: string
  readonly clientHost: string
  readonly sessionTimeoutMs: number
  readonly rebalanceTimeoutMs: number
  /** In order of preference, without repeated names. */
  readonly protocols: readonly Protocol[]
}

export interface Member extends Profile {
  assignment: Uint8Array
  /** When its session expires, unless it is waiting for a response. */
  expiresAtMs: number
}

export const unknownMember = failure('UNKNOWN_MEMBER_ID', 'the coordinator does not know this member')
export const fencedInstance = failure('FENCED_INSTANCE_ID', 'another member has joined with this instance id')

/** An upper bound for the bytes of a member in the group's record, without its assignment. */
export function sizeOf({ memberId, instanceId, clientId, clientHost, protocols }: Profile): number {
  const text = Buffer.byteLength(`${memberId}${instanceId}${clientId}${clientHost}`)
  return protocols.reduce((sum, { name, metadata }) => sum + name.length + metadata.length, 32 + text)
}

/** The members of a group, with totals that keep the cost of a request independent of the group's size. */
export class Members {
  /** JoinGroup requests that wait for the join phase to end, by member id. */
  readonly joining = new Map<string, Ticket>()
  /** SyncGroup requests that wait for the leader's assignment, by member id. */
  readonly syncing = new Map<string, Ticket>()
  /** Members of the current generation that have not sent SyncGroup yet. */
  readonly unsynced = new Set<string>()
  /** Ids that were handed out with MEMBER_ID_REQUIRED and not used yet, with their expiry times. */
  readonly pending = new Map<string, number>()
  readonly #byId = new Map<string, Member>()
  readonly #byInstance = new Map<string, Member>()
  readonly #supporters = new Map<string, number>()
  #bytes = 0

  get size(): number {
    return this.#byId.size
  }

  /** The sum of {@link sizeOf}. */
  get bytes(): number {
    return this.#bytes
  }

  all(): Member[] {
    return [...this.#byId.values()]
  }

  get(memberId: string): Member | undefined {
    return this.#byId.get(memberId)
  }

  byInstance(instanceId: string | null): Member | undefined {
    return instanceId === null ? undefined : this.#byInstance.get(instanceId)
  }

  /** The member that sent a request, or why it is not accepted. */
  identify({ memberId, groupInstanceId }: MemberIdentity): Member | Failure {
    const member = groupInstanceId === null ? this.get(memberId) : this.byInstance(groupInstanceId)
    if (member === undefined) return unknownMember
    return member.memberId === memberId ? member : fencedInstance
  }

  /** Whether every member, apart from `except`, supports a protocol. */
  allSupport(name: string, except?: Member): boolean {
    const excused = except !== undefined && !except.protocols.some((protocol) => protocol.name === name)
    return (this.#supporters.get(name) ?? 0) + Number(excused) === this.size
  }

  /** Adds a member, or replaces the one with the same id. */
  set(member: Member): void {
    const before = this.#byId.get(member.memberId)
    if (before !== undefined) this.#count(before, -1)
    this.#byId.set(member.memberId, member)
    if (member.instanceId !== null) this.#byInstance.set(member.instanceId, member)
    this.#count(member, 1)
  }

  /** Removes a member. The caller must respond to its waiting requests first. */
  delete(member: Member): void {
    for (const index of [this.#byId, this.joining, this.syncing, this.unsynced]) index.delete(member.memberId)
    if (member.instanceId !== null) this.#byInstance.delete(member.instanceId)
    this.#count(member, -1)
  }

  #count(member: Member, change: 1 | -1): void {
    this.#bytes += change * sizeOf(member)
    for (const { name } of member.protocols) {
      const supporters = (this.#supporters.get(name) ?? 0) + change
      if (supporters === 0) this.#supporters.delete(name)
      else this.#supporters.set(name, supporters)
    }
  }
}
