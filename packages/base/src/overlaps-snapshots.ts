/** Set on Raft's `boundaries` by a store, whose snapshots share nothing, so that a purge holds back no write. */
export const overlapsSnapshots: unique symbol = Symbol.for('quorate.overlapsSnapshots')
