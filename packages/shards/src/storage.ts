/**
 * Keeps the replicas of one server. Each method may return a promise.
 *
 * A key is `shard-TOPIC_ID-PARTITION_ID`. It has only letters, digits, `-` and `_`, so it is valid in a file's name.
 */
export interface ShardStorage<Change = unknown, Result = unknown, Query = unknown, Answer = unknown> {
  /** The key of every replica that `open` has created, also of an empty one. Keys of another form are ignored. */
  list(): readonly string[] | Promise<readonly string[]>
  /**
   * Opens a replica. It creates a missing one, durably.
   *
   * @param partition - names it for `broker.suspend`. At the start, the store may not know its topic yet
   */
  open(
    key: string,
    partition: { readonly topicId: string; readonly partitionId: number },
  ): ShardReplica<Change, Result, Query, Answer> | Promise<ShardReplica<Change, Result, Query, Answer>>
  /** Deletes a replica that is closed or missing. After a crash, the replica must be whole or gone. */
  remove(key: string): unknown
}

/**
 * One replica of a shard: a deterministic state machine. Each method may return a promise. The calls for one replica never overlap,
 * including those of its snapshots and installations.
 */
export interface ShardReplica<Change = unknown, Result = unknown, Query = unknown, Answer = unknown> {
  /** The bytes that the last `apply` or installation has stored, up to 1 MiB; `undefined` before the first. */
  version(): Uint8Array | undefined | Promise<Uint8Array | undefined>
  /**
   * Applies the changes in order, and stores `version`, atomically and durably. `changes` is frozen, and may be empty.
   *
   * It must be deterministic, so the time and random values belong into a change. A replica that catches up gets the same changes in
   * fewer calls. Return a refusal as a result: an error must leave the replica unchanged, and a follower that throws leaves the ISR.
   *
   * @param revision - that of the leader, which has validated the changes
   * @returns one result for each change, or nothing
   */
  apply(
    changes: readonly Change[],
    version: Uint8Array,
    revision: number,
  ): readonly Result[] | void | Promise<readonly Result[] | void>
  /** Reads the replica, and changes nothing. The shard's other requests wait meanwhile. */
  query(query: Query): Answer | Promise<Answer>
  /**
   * Opens a view of the present state, which later changes must not affect. The shard's requests wait for this call and for each
   * chunk. Several snapshots can be open at once.
   *
   * @param revision - the newest revision that the receiver must support
   */
  snapshot(revision: number): ShardSnapshot | Promise<ShardSnapshot>
  /**
   * Begins to receive a snapshot beside the replica, whose other methods keep working. One installation is open at a time. Discard
   * what an interrupted one has left.
   *
   * @param version - replaces any version inside the chunks
   * @param revision - the one that `snapshot` has received
   */
  install(version: Uint8Array, revision: number): ShardInstallation | Promise<ShardInstallation>
  /** Releases the replica. Its snapshots and its installation have ended. */
  close?(): unknown
}

/** The state of a replica at one version. */
export interface ShardSnapshot {
  readonly version: Uint8Array | undefined
  /**
   * Chunks of up to 16 MiB; prefer 1 MiB or less. The first is read before any other call, and the iterator is always ended, so a
   * generator can take its view in its first step and release it in `finally`.
   */
  readonly chunks: Iterable<Uint8Array> | AsyncIterable<Uint8Array>
}

/** Receives a snapshot. Each method may return a promise. */
export interface ShardInstallation {
  /** Receives the chunks in order, with their original boundaries. */
  write(chunk: Uint8Array): unknown
  /** Replaces the replica's whole state and its version, atomically and durably. Its own snapshots have ended. */
  commit(): unknown
  /** Discards the chunks. It is also called after a failed `write` or `commit`. */
  abort(): unknown
}
