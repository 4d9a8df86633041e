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

/**
 * The store that a client uses: the first whose leader a peer names. An address can pass to another store with the same cluster id.
 * The client moves there only if that address is a peer, and its own store is gone.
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
  #restoredAt = 0
  #survey: Promise<ReadonlyMap<Address, Located>> | undefined

  constructor(options: OwnStoreOptions) {
    this.#options = options
  }

  /** Takes the response of a peer, and moves to its store if that is due. */
  async meet(address: Address, { storeId, restoredAt, leader, hasMoved }: Located): Promise<void> {
    const { survey, onMoved, logger } = this.#options
    if (leader !== undefined) this.id ??= storeId
    const { id } = this
    if (id === undefined || storeId === undefined) return
    if (storeId === id) return void (this.#restoredAt = Math.max(this.#restoredAt, restoredAt ?? 0))
    const responses = await (this.#survey ??= survey().finally(() => (this.#survey = undefined)))
    if (this.id !== id) return
    // A store without peers has grown into this quorum.
    if ([...responses.values()].some((each) => each.storeId === storeId && each.directoryId === id))
      return void (this.id = storeId)
    const fields = { code: 'STORE_CLUSTER_SPLIT', address, storeId: id, peerStoreId: storeId }
    // A node of release 0.7 does not say whether it was restored.
    const mayBeRestored = (restoredAt ?? Infinity) > this.#restoredAt
    if (hasMoved === true || this.#remains(responses, mayBeRestored))
      return logger.warn(fields, `the node at ${address} belongs to another store, so the client avoids it`)
    if (!mayBeRestored) this.moves += 1
    this.changes += 1
    this.id = storeId
    this.voters = []
    this.#restoredAt = restoredAt ?? 0
    onMoved()
    const message =
      `the client's store is gone, so it now uses the new or restored store at ${address}. ` +
      'The store was replaced, not split: after a restore or a move, nothing needs to be done'
    logger.warn({ ...fields, isReplaced: true }, message)
  }

  /** Observers outlive their store, and a restore also leaves a minority of the voters behind. They still respond, but cannot elect a leader. */
  #remains(responses: ReadonlyMap<Address, Located>, mayBeRestored: boolean): boolean {
    const own = [...responses.values()].filter(({ storeId }) => storeId === this.id)
    if (own.some(({ hasMoved }) => hasMoved === true)) return false
    if (own.some(({ leader, isObserver }) => leader !== undefined || !(mayBeRestored || isObserver)))
      return true
    // Without a leader, a voter of release 0.7 does not name its store.
    const present = this.voters
      .map((voter) => responses.get(voter))
      .filter(
        (each) =>
          each !== undefined && (each.storeId === this.id || (each.storeId ?? each.restoredAt) === undefined),
      )
    return present.length > this.voters.length / 2
  }
}
