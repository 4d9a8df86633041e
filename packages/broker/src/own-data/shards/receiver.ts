/** The receiver of one write or copy. */
export interface ShardFollower {
  readonly topicId: string
  readonly topicName: string
  readonly partitionId: number
  readonly brokerId: number
  /** Send it with each request, for the follower's `accept`. It is valid in a header or URL, and is no secret. */
  readonly token: string
  /** Aborts when the leader stops waiting. Send nothing afterwards. */
  readonly signal: AbortSignal
}

/** One process of a follower, in one leader epoch. */
export interface FollowerAddress extends Omit<ShardFollower, 'signal' | 'token'> {
  readonly brokerEpoch: number | undefined
  readonly tokenPrefix: string
}

/** A {@link ShardFollower} that creates its token and its signal on first use, because they cost more than the rest of a small write. */
export class Receiver implements ShardFollower {
  readonly topicId: string
  readonly topicName: string
  readonly partitionId: number
  readonly brokerId: number
  readonly brokerEpoch: number | undefined
  readonly #tokenPrefix: string
  readonly #sequence: number
  #call: AbortController | undefined

  constructor(address: FollowerAddress, sequence: number) {
    this.topicId = address.topicId
    this.topicName = address.topicName
    this.partitionId = address.partitionId
    this.brokerId = address.brokerId
    this.brokerEpoch = address.brokerEpoch
    this.#tokenPrefix = address.tokenPrefix
    this.#sequence = sequence
  }

  get token(): string {
    return this.#tokenPrefix + this.#sequence
  }

  get signal(): AbortSignal {
    return (this.#call ??= new AbortController()).signal
  }

  abort(reason?: unknown): void {
    this.#call ??= new AbortController()
    this.#call.abort(reason)
  }

  /** For the application, which may spread or serialize it. */
  toPlain(): ShardFollower {
    const { topicId, topicName, partitionId, brokerId, token, signal } = this
    return { topicId, topicName, partitionId, brokerId, token, signal }
  }
}
