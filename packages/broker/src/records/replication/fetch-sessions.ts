import { RpcError } from '@quorate/transport'
import type { BrokerErrorCode } from '../../errors.ts'
import type { Replica } from '../replicas/replica.ts'
import { FetchSession, type SessionContext } from './fetch-session.ts'
import type { NewResponse, ReplicaFetchRequest } from './replica-fetch-api.ts'

/** Positions that the leader cannot accept wait for its metadata. A new session clears them. */
const maxEarlyPositions = 1_000_000

/** The error that makes a follower start a new session. */
export function fetchRejected(reason: string): RpcError {
  const code: BrokerErrorCode = 'BROKER_FETCH_REJECTED'
  return new RpcError(code, `replica fetch rejected: ${reason}`, {}, { retriable: true })
}

/** The leader's side of replication: one session for each registered broker that follows it. */
export class FetchSessions {
  readonly #context: SessionContext
  readonly #brokerEpochOf: (brokerId: number) => number | undefined
  readonly #sessions = new Map<number, FetchSession>()
  #isClosed = false

  constructor(context: SessionContext, brokerEpochOf: (brokerId: number) => number | undefined) {
    this.#context = context
    this.#brokerEpochOf = brokerEpochOf
  }

  /** @throws RpcError BROKER_FETCH_REJECTED */
  async fetch(request: ReplicaFetchRequest): Promise<NewResponse> {
    const { brokerId, brokerEpoch, sessionId, sequence } = request
    if (this.#isClosed) throw fetchRejected('the leader is stopping')
    let session = this.#sessions.get(brokerId)
    const knownEpoch = Math.max(this.#brokerEpochOf(brokerId) ?? Infinity, session?.brokerEpoch ?? -1)
    if (brokerEpoch < knownEpoch)
      throw fetchRejected(`broker ${brokerId} is not registered with epoch ${brokerEpoch}`)
    const isCurrent = session?.id === sessionId && session.brokerEpoch === brokerEpoch
    if (sequence === 0 && !isCurrent) {
      session?.close()
      this.#sessions.set(brokerId, (session = new FetchSession(request, this.#context)))
    } else if (!isCurrent || session === undefined) throw fetchRejected(`session ${sessionId} does not exist`)
    if (sequence !== session.nextSequence || session.earlyPositions > maxEarlyPositions) {
      session.close()
      this.#sessions.delete(brokerId)
      throw fetchRejected(`session ${sessionId} ended at sequence ${session.nextSequence}`)
    }
    return session.fetch(request)
  }

  replicaChanged(replica: Replica): void {
    for (const session of this.#sessions.values()) session.replicaChanged(replica)
  }

  close(): void {
    this.#isClosed = true
    for (const session of this.#sessions.values()) session.close()
    this.#sessions.clear()
  }
}
