import type { ShardFollower } from '@quorate/broker'
import { errorMessage, type PartitionName } from '@quorate/broker/internal'
import { packValue } from '@quorate/store/internal'
import { ShardError } from '../errors.ts'
import { compareTerms, isSame, type Position, type Term } from '../format/position.ts'
import { nextGroup, type Version } from '../format/version.ts'
import type { Limits } from '../limits.ts'
import type { Replica } from '../replica/replica.ts'
import { CatchUp } from './catch-up.ts'
import { type LeaderPorts, outcomeUnknown, unavailable } from './leader-ports.ts'
import type { RequestQueue, Waiting } from './request-queue.ts'

type Response = { readonly bytes: Uint8Array } | Error

/** One round of a leader: it applies the waiting changes, runs the waiting reads, and sends one request to each follower. */
export class Round {
  readonly #replica: Replica
  readonly #partition: PartitionName
  readonly #queue: RequestQueue
  readonly #ports: LeaderPorts
  /** Undefined until the shard server has called `apply`. */
  #term: Term | undefined
  #writes: Waiting[] = []
  #reads: Waiting[] = []
  readonly #responses = new Map<Waiting, Response>()
  #hasTakenRequests = false
  #isConfirmed = false

  constructor(replica: Replica, partition: PartitionName, queue: RequestQueue, ports: LeaderPorts) {
    this.#replica = replica
    this.#partition = partition
    this.#queue = queue
    this.#ports = ports
  }

  /** Settles its requests. @returns whether every follower that could be elected is now equal to the leader */
  async run(): Promise<boolean> {
    const { server, termOf, metrics } = this.#ports
    try {
      await server().write(this.#partition, {
        apply: () => {
          const term = (this.#term = termOf(this.#partition))
          return this.#replica.locked(() => this.#apply(term))
        },
        send: (follower, { previous, group }) => this.#send(follower, previous, group),
      })
    } catch (error) {
      this.#fail(error)
      return false
    }
    if (this.#writes.length > 0) metrics.add('shard_writes', this.#writes.length)
    this.#respond(this.#writes)
    // The next round need not wait for a barrier.
    if (this.#reads.length > 0) void this.#confirmReads()
    return true
  }

  async #apply(term: Term): Promise<{ previous: Position; group: Version | undefined }> {
    const replica = this.#replica
    await replica.trust()
    const previous = replica.position
    const order = compareTerms(term, previous)
    if (order < 0) throw this.#ahead(term)
    this.#hasTakenRequests = true
    for (const request of this.#queue.nextGroup()) (request.read ? this.#reads : this.#writes).push(request)
    // Without a version of its own term, the leader could adopt a write that this read has missed.
    const needsGroup = this.#writes.length > 0 || (this.#reads.length > 0 && order > 0)
    const changes = this.#writes.map(({ change }) => change!)
    const group = needsGroup ? nextGroup(replica.stored.head, term, this.#ports.revision, changes) : undefined
    if (group !== undefined) await this.#store(group)
    await this.#runReads()
    return { previous, group }
  }

  async #store(group: Version): Promise<void> {
    const { stored } = this.#replica
    const results = await stored.apply([group]).catch((error: unknown) => {
      if (!stored.isInDoubt) this.#retryAlone(error as Error)
      throw error
    })
    const isValid =
      results === undefined || (Array.isArray(results) && results.length === this.#writes.length)
    for (const [index, write] of this.#writes.entries()) {
      const response = isValid
        ? responseOf((results as unknown[] | undefined)?.[index], this.#ports.limits)
        : new ShardError('SHARD_RESULT_INVALID', 'apply must return one result for each change, or nothing')
      this.#keep(write, response)
    }
  }

  /** The storage is unchanged. One change must not fail the others of its group. */
  #retryAlone(error: Error): void {
    const writes = this.#writes.splice(0)
    const reads = this.#reads.splice(0)
    for (const write of writes) write.isAlone = true
    if (writes.length > 1) return this.#queue.putBack([...writes, ...reads])
    for (const { outcome } of writes.length === 1 ? writes : reads) outcome.reject(error)
    if (writes.length === 1) this.#queue.putBack(reads)
  }

  async #runReads(): Promise<void> {
    let heldBytes = 0
    for (const [index, request] of this.#reads.entries()) {
      // Results wait in memory for the followers, so large ones take several rounds.
      if (heldBytes > (this.#queue.isFull ? this.#ports.limits.groupBytes : this.#ports.limits.resultBytes))
        return this.#queue.putBack(this.#reads.splice(index))
      const response =
        request.isBlocked?.() === true
          ? new ShardError('SHARD_BUSY', 'the client has not read its earlier responses')
          : await request.read!().catch((error: unknown) => error as Error)
      heldBytes += this.#keep(request, response)
    }
  }

  #keep(request: Waiting, response: Response): number {
    const bytes = 'bytes' in response ? response.bytes.length : 0
    this.#responses.set(request, response)
    this.#queue.count(request, bytes)
    return bytes
  }

  async #send(follower: ShardFollower, previous: Position, group: Version | undefined): Promise<void> {
    const { remote, isInSync } = this.#ports
    const there = remote(follower)
    const position = await there('append', { previous, groups: group === undefined ? [] : [group.bytes] })
    // After an adoption, a healthy follower lacks the adopted groups.
    if (!isSame(position, group?.position ?? previous))
      await new CatchUp(this.#replica.end(follower.signal), there, position, this.#ports).remainingGroups()
    this.#isConfirmed ||= isInSync(follower)
  }

  async #confirmReads(): Promise<void> {
    const { server, termOf, metrics } = this.#ports
    try {
      // No member of the ISR has shown that this leader is the current one.
      if (!this.#isConfirmed) {
        const term = await server().read(this.#partition, () => termOf(this.#partition))
        if (compareTerms(term, this.#term!) !== 0) throw new Error('the shard has a new leader epoch')
      }
      metrics.add('shard_reads', this.#reads.length)
      this.#respond(this.#reads)
    } catch (error) {
      for (const { outcome } of this.#reads) outcome.reject(unavailable(error))
    }
  }

  #respond(requests: readonly Waiting[]): void {
    for (const request of requests) {
      const response = this.#responses.get(request)!
      if ('bytes' in response) request.outcome.resolve(response)
      else request.outcome.reject(response)
    }
  }

  /** The writes that are left here have changed the replica. */
  #fail(error: unknown): void {
    for (const { outcome } of this.#writes) outcome.reject(outcomeUnknown(error))
    for (const { outcome } of this.#reads) outcome.reject(unavailable(error))
    if (!this.#hasTakenRequests) this.#queue.rejectAll(unavailable(error))
  }

  /** Either a later leadership of this server has adopted a version, or the metadata has gone back without a restore. */
  #ahead(term: Term): ShardError {
    const message = `the version of ${this.#replica.stored.head.key} is from a later leader epoch than the metadata has`
    const error = new ShardError('SHARD_STORAGE_MISMATCH', message)
    if (compareTerms(term, this.#ports.termOf(this.#partition)) === 0) this.#ports.report(error)
    return error
  }
}

/** Serializes a result at once, because the storage may change or reuse it. */
export function responseOf(result: unknown, { resultBytes }: Limits): Response {
  try {
    const bytes = packValue(result)
    if (bytes.length <= resultBytes) return { bytes }
    throw new RangeError(`it has ${bytes.length} bytes, and the limit is ${resultBytes}`)
  } catch (cause) {
    const message = `the request has succeeded, but its result cannot be sent: ${errorMessage(cause)}`
    return new ShardError('SHARD_RESULT_INVALID', message, { cause })
  }
}
