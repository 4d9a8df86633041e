import type { PartitionName } from '@quorate/broker/internal'
import { unpackValue } from '@quorate/store/internal'
import type { Piece } from '../format/snapshot-stream.ts'
import type { StepRequest } from '../protocol/replication-apis.ts'
import type { Replica } from '../replica/replica.ts'
import { Copies } from './copy.ts'
import { importPiece } from './import.ts'
import type { LeaderPorts } from './leader-ports.ts'
import { RequestQueue } from './request-queue.ts'
import { responseOf, Round } from './round.ts'

/** A local replica, with what it does while it leads. The shard server refuses each round while it does not. */
export class Shard {
  readonly replica: Replica
  readonly partition: PartitionName
  readonly copies: Copies
  readonly #ports: LeaderPorts
  readonly #queue: RequestQueue
  #running: Promise<void> | undefined
  /** The shard server runs the pieces in order. */
  #lastImport: Promise<unknown> | undefined
  /** After an adoption, followers that count as equal are behind until a round has succeeded. */
  #needsRound = false
  #isWoken = false

  constructor(replica: Replica, partition: PartitionName, ports: LeaderPorts) {
    this.replica = replica
    this.partition = partition
    this.#ports = ports
    this.#queue = new RequestQueue(ports.limits, ports.waiting)
    this.copies = new Copies(replica, ports, () => {
      this.#needsRound = true
      this.leadershipChanged()
    })
  }

  async write(change: Uint8Array): Promise<Uint8Array> {
    return (await this.#request({ change }, change.length)).bytes
  }

  /** @param query - serialized, because a waiting one is counted by its bytes */
  async read(query: Uint8Array, isBlocked: (() => boolean) | undefined): Promise<Uint8Array> {
    const { stored } = this.replica
    const read = async (): Promise<{ readonly bytes: Uint8Array }> => {
      const result = await stored.call('query', () => stored.data.query(unpackValue(query)))
      const response = responseOf(result, this.#ports.limits)
      if ('bytes' in response) return response
      throw response
    }
    return (await this.#request({ read, isBlocked }, query.length)).bytes
  }

  /** The first piece is a read, so the snapshot has every acknowledged write, and nothing that an election could undo. */
  async export(request: StepRequest<'take'>): Promise<Piece> {
    const read = (): Promise<Piece> => this.replica.take(request, this.#ports.places.backups)
    if (request.index > 0) return this.replica.locked(read)
    try {
      return (await this.#request({ read }, 0)) as Piece
    } catch (error) {
      this.replica.abandon(request.stream)
      throw error
    }
  }

  import(piece: Omit<StepRequest<'put'>, 'importedIn'>): Promise<void> {
    const imported = importPiece(this.replica, this.partition, piece, this.#ports)
    this.#lastImport = Promise.allSettled([imported])
    return imported
  }

  /** This server has been elected, or the ISR that it leads has changed. A round that was refused may succeed now. */
  leadershipChanged(): void {
    this.#isWoken ||= this.#needsRound
    if (this.#isWoken) this.#running ??= this.#run()
  }

  /** Resolves when no request waits. */
  async idle(): Promise<void> {
    await Promise.all([this.#running, this.#lastImport])
  }

  #request(...request: Parameters<RequestQueue['add']>): ReturnType<RequestQueue['add']> {
    const outcome = this.#queue.add(...request)
    this.#running ??= this.#run()
    return outcome
  }

  async #run(): Promise<void> {
    do {
      const wasNeeded = this.#needsRound
      this.#needsRound = this.#isWoken = false
      const hasSucceeded = await new Round(this.replica, this.partition, this.#queue, this.#ports).run()
      this.#needsRound ||= wasNeeded && !hasSucceeded
    } while (this.#isWoken || !this.#queue.isEmpty)
    this.#running = undefined
  }
}
