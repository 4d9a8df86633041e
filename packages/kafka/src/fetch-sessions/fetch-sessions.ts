import type { Random } from '@quorate/base'
import { type Failure, failure, isFailure } from '../failure.ts'
import type { ConnectionState } from '../listener/connection-state.ts'
import { type FetchRequest, FetchSession, firstVersionWithTopicIds } from './fetch-session.ts'

interface Caller {
  readonly connection: ConnectionState
  readonly version: number
}

const openingEpoch = 0
const closingEpoch = -1
const largestId = 0x7fff_ffff
/** No topic has a longer name. If sessions kept such names, the limit on partitions would not limit their memory. */
const longestTopicName = 249

const notFound = failure('FETCH_SESSION_ID_NOT_FOUND', 'the connection has no such session')
const wrongEpoch = failure('INVALID_FETCH_SESSION_EPOCH', 'the session expects another epoch')
const wrongVersion = failure('FETCH_SESSION_TOPIC_ID_ERROR', 'a session cannot mix topic names and ids')

/** The fetch sessions of one broker. A connection has at most one, which ends with it, so none is evicted or expires. */
export class FetchSessions {
  readonly #maxPartitions: number
  readonly #random: Random
  readonly #sessions = new Map<ConnectionState, FetchSession>()
  #partitionCount = 0
  /** Counted apart, so that forgetting a partition makes room for another at once. */
  #forgottenCount = 0

  constructor(maxPartitions: number, random: Random) {
    this.#maxPartitions = maxPartitions
    this.#random = random
  }

  get count(): number {
    return this.#sessions.size
  }

  get partitionCount(): number {
    return this.#partitionCount
  }

  /** Finds the session that an incremental request continues, and changes nothing. @returns undefined for a full request */
  find(
    { sessionId, sessionEpoch }: FetchRequest,
    { connection, version }: Caller,
  ): Failure | FetchSession | undefined {
    if (sessionEpoch === openingEpoch || sessionEpoch === closingEpoch) return undefined
    const session = this.#sessions.get(connection)
    if (session?.id !== sessionId) return notFound
    if (!session.accepts(sessionEpoch)) return wrongEpoch
    return session.usesTopicIds === version >= firstVersionWithTopicIds ? session : wrongVersion
  }

  /**
   * Applies a request to the connection's session, and ends a session that is replaced, closed, empty or too large.
   *
   * @returns what `find` does
   */
  apply(request: FetchRequest, caller: Caller): Failure | FetchSession | undefined {
    const { connection } = caller
    const session = this.find(request, caller)
    if (isFailure(session)) return session
    if (session === undefined) {
      // Some clients ask for a session in every request, and never name the previous one.
      const isNamed = this.#sessions.get(connection)?.id === request.sessionId
      if (isNamed || request.sessionEpoch === openingEpoch) this.#end(connection)
      return undefined
    }
    this.#update(session, request)
    const fits = this.#partitionCount <= this.#maxPartitions && hasShortNames(request)
    if (!fits || session.size === 0) this.#end(connection)
    return fits ? session : notFound
  }

  /** Opens a session for a full request that was applied, if it asks for one and the limit allows it. */
  open(request: FetchRequest, { connection, version }: Caller): FetchSession | undefined {
    if (request.sessionEpoch !== openingEpoch || connection.isClosed) return undefined
    const fits = this.#partitionCount + partitionCountOf(request) <= this.#maxPartitions
    if (!fits || !hasShortNames(request)) return undefined
    const id = 1 + Math.floor(this.#random() * largestId)
    const session = new FetchSession(id, version >= firstVersionWithTopicIds)
    this.#sessions.set(connection, session)
    this.#update(session, request)
    connection.onClose(this.#end)
    return session
  }

  #update(session: FetchSession, request: FetchRequest): void {
    const { size } = session
    this.#forgottenCount -= session.forgottenCount
    session.update(request)
    if (this.#forgottenCount + session.forgottenCount > this.#maxPartitions) session.dropUndo()
    this.#forgottenCount += session.forgottenCount
    this.#partitionCount += session.size - size
  }

  readonly #end = (connection: ConnectionState): void => {
    const session = this.#sessions.get(connection)
    if (session === undefined) return
    this.#sessions.delete(connection)
    this.#partitionCount -= session.size
    this.#forgottenCount -= session.forgottenCount
    session.close()
  }
}

export function partitionCountOf({ topics }: FetchRequest): number {
  return topics.reduce((sum, { partitions }) => sum + partitions.length, 0)
}

function hasShortNames({ topics }: FetchRequest): boolean {
  return topics.every(({ topic }) => topic.length <= longestTopicName)
}
