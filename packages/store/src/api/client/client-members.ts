import { type Clock, errorCode } from '@quorate/base'
import type { Address } from '@quorate/transport'
import { exchange, requestFromLeader } from '../../backends/members/leader-request.ts'
import { isRelayRefusal, notAuthorized } from '../../protocol/assert-authorized.ts'
import type { Members } from '../../protocol/members.ts'
import type { Member } from '../../protocol/quorum-view.ts'
import type { MembersReply, MembersRequest } from '../../protocol/messages/members-message.ts'
import type { LeaderRoute } from './leader-route.ts'

/** How a client reaches the leader about members. */
export interface ClientMembersOptions {
  readonly clock: Clock
  /** Milliseconds until a leader must have been found. */
  readonly timeoutMs: number
  /** Aborts when the client is closed. Pending calls reject with its reason. */
  readonly signal: AbortSignal
  readonly leader: Pick<LeaderRoute, 'address' | 'namedBy' | 'search' | 'whileWaiting'>
  /** The nodes that the client tries. */
  readonly places: readonly Address[]
  /** @throws if no response arrived */
  readonly send: (address: Address, request: Uint8Array) => Promise<Uint8Array>
}

/** Lists and changes the members of a quorum from a client. */
export type ClientMembers = Omit<Members, 'join' | 'view'>

/** Sends membership requests from a client to the leader. */
export function clientMembers(options: ClientMembersOptions): ClientMembers {
  const { leader, places, signal } = options
  const asked = async (request: MembersRequest): Promise<unknown> => {
    /** The nodes that may not pass the request on to the leader. */
    const refusing = new Set<Address | undefined>()
    let refusal: Error | undefined
    const ask = async (sent: MembersRequest): Promise<MembersReply> => {
      signal.throwIfAborted()
      const { address, namedBy } = leader
      const send = (bytes: Uint8Array): Promise<Uint8Array> =>
        options.send(address!, bytes).catch((error: unknown) => {
          if (!isRelayRefusal(error)) throw error
          refusal = error
          refusing.add(namedBy)
          throw error
        })
      const reply: MembersReply = address === undefined ? { elsewhere: true } : await exchange(sent, send)
      if (refusal !== undefined && places.every((place) => refusing.has(place))) throw notAuthorized(refusal)
      // Another call may have found the leader meanwhile.
      if ('elsewhere' in reply && leader.address === address) leader.search()
      return reply
    }
    try {
      return await leader.whileWaiting(requestFromLeader({ ...options, ask }, request))
    } catch (error) {
      // There is a leader, but the only nodes that respond to this client may not ask it.
      throw refusal !== undefined && errorCode(error) === 'STORE_NO_LEADER' ? notAuthorized(refusal) : error
    }
  }
  return {
    list: async () => (await asked({ do: 'list' })) as readonly Member[],
    add: async (id, address) => void (await asked({ do: 'add', id, address })),
    remove: async (id, { force } = {}) =>
      void (await asked({ do: 'remove', id, ...(force === true && { force }) })),
    transferLeadership: async (to) =>
      (await asked({ do: 'transfer', ...(to === undefined ? {} : { to }) })) as number,
  }
}
