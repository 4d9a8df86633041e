import type { Logger } from '@quorate/base'
import type { Address } from '@quorate/transport'
import type { Located } from '../../protocol/messages/leader-message.ts'

/** Dependencies of an {@link OwnStore}. */
export interface OwnStoreOptions {
  /** Asks every node that the client knows. @returns the responses by address */
  readonly survey: () => Promise<ReadonlyMap<Address, Located>>
  readonly onMoved: () => void
  readonly logger: Logger
}

const code = 'STORE_CLUSTER_SPLIT'

/**
 * The store that a client uses: the first whose leader a peer names. An address can pass to another store with the same cluster id.
 * The client moves there only if that address is a peer, its own store is gone, and the other was moved or restored from it.
 */
export class OwnStore {
  id: string | undefined
  /** The voters that a node of the store has named last. */
  voters: readonly Address[] = []
  /** How often the client has moved, other than after a restore, which the nodes report to each reader themselves. */
  moves = 0
  /** The same, including restores. */
  changes = 0
  readonly #options: OwnStoreOptions
  /** By peer, the store that it named before the client had one. A node without a leader serves reads too. */
  readonly #leaderless = new Map<Address, { readonly storeId: string; readonly restoredAt: number }>()
  #restoredAt = 0
  /** The ids that the store and its sources have had. */
  readonly #family = new Set<string>()
  #survey: Promise<ReadonlyMap<Address, Located>> | undefined

  constructor(options: OwnStoreOptions) {
    this.#options = options
  }

  /** Takes the response of a peer, and moves to its store if that is due. */
  async meet(address: Address, located: Located): Promise<void> {
    const { survey, logger } = this.#options
    const { storeId, restoredAt = 0, hasMoved, formerIds } = located
    if (this.id === undefined) this.#meetFirst(address, located)
    const { id } = this
    if (id === undefined || storeId === undefined) return
    if (storeId === id) return this.#adopt(located)
    const responses = await (this.#survey ??= survey().finally(() => (this.#survey = undefined)))
    if (this.id !== id) return
    // A store without peers has grown into this quorum.
    if ([...responses.values()].some((each) => each.storeId === storeId && each.directoryId === id))
      return this.#adopt(located)
    const fields = { address, storeId: id, peerStoreId: storeId }
    const mayBeRestored = restoredAt > this.#restoredAt
    // A recovery, and a backup of release 0.13 or earlier, do not name their source.
    const isHeir = formerIds?.some((each) => this.#family.has(each)) ?? mayBeRestored
    if (
      !isHeir ||
      restoredAt < this.#restoredAt ||
      hasMoved === true ||
      this.#remains(responses, mayBeRestored)
    )
      return logger.warn(
        { code, ...fields },
        `the node at ${address} belongs to another store, so the client avoids it. To use that store, connect a new client`,
      )
    this.#adopt(located)
    this.#moved(fields, mayBeRestored)
  }

  #adopt({ storeId, directoryId, formerIds = [], restoredAt = 0 }: Located): void {
    this.id = storeId
    this.#restoredAt = Math.max(this.#restoredAt, restoredAt)
    for (const id of [storeId, directoryId, ...formerIds]) if (id !== undefined) this.#family.add(id)
  }

  #meetFirst(address: Address, { storeId, directoryId, restoredAt = 0, leader, ready }: Located): void {
    if (storeId === undefined) return
    const earlier = this.#leaderless.get(address)
    // On a shared log, a ready node may have a leader without an address.
    if (leader !== undefined || ready === true) this.id = storeId
    if (earlier !== undefined && earlier.storeId !== storeId && earlier.storeId !== directoryId) {
      this.#leaderless.clear()
      this.#moved(
        { address, storeId: earlier.storeId, peerStoreId: storeId },
        restoredAt > earlier.restoredAt,
      )
    }
    this.#leaderless.set(address, { storeId, restoredAt })
  }

  #moved(
    fields: Readonly<Record<'address' | 'storeId' | 'peerStoreId', string>>,
    mayBeRestored: boolean,
  ): void {
    const { onMoved, logger } = this.#options
    if (!mayBeRestored) this.moves += 1
    this.changes += 1
    this.voters = []
    onMoved()
    const message =
      `the client's store is gone, so it now uses the moved or restored store at ${fields.address}. ` +
      'The store was replaced, not split: after a restore or a move, nothing needs to be done'
    logger.warn({ code, ...fields, isReplaced: true }, message)
  }

  /** Observers outlive their store, and a restore also leaves a minority of the voters behind. They still respond, but cannot elect a leader. */
  #remains(responses: ReadonlyMap<Address, Located>, mayBeRestored: boolean): boolean {
    const own = [...responses.values()].filter(({ storeId }) => storeId === this.id)
    if (own.some(({ hasMoved }) => hasMoved === true)) return false
    if (own.some(({ leader, isObserver }) => leader !== undefined || !(mayBeRestored || isObserver)))
      return true
    const present = this.voters.filter((voter) => responses.get(voter)?.storeId === this.id)
    return present.length > this.voters.length / 2
  }
}
