/** The key of the {@link QuorumHooks} among the options of `rpcTransport`. */
export const quorumHooks: unique symbol = Symbol.for('quorate.quorumHooks')

/** What a store adds to its `rpcTransport`. */
export interface QuorumHooks {
  /** Whether `id` is that of an observer that has drawn it, so that `nodeOf` cannot know it. Never true of a voter. */
  isUnnamedObserver(id: number): boolean
  /** A request of node `id` was admitted. `isExempt` if `nodeOf` does not map its principal to `id`. */
  onAdmitted(id: number, isExempt: boolean): void
  /** A request to node `to` has failed. */
  onFailure(to: number, error: unknown): void
}
