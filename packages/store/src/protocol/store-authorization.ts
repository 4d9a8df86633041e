import type { Authorization, Need, NeedsOf, Principal } from '@quorate/transport'

/** A command call to authorize. */
export interface CommandCall {
  readonly principal: Principal
  /** Its name; in a scope, `scope.name`. */
  readonly command: string
  /** The validated input, with defaults. */
  readonly input: unknown
}

/**
 * The authorization rules of a store. Requests between nodes need `clusterAction` on the `cluster`, listing the members
 * needs `describe`, and changing them needs `alter`.
 */
export interface StoreAuthorization extends Pick<Authorization, 'audit' | 'isAllowed'> {
  /** The permissions that a call requires, all of them. If they are not known yet, it throws a retriable RpcError. */
  readonly commandNeeds: (call: CommandCall) => readonly Need[]
  /**
   * The permissions that a client needs, all of them, to read the events that match `filters` or to use them in a condition.
   * An event matches a filter if it has all of its `tags` and any of its `types`; an empty list does not restrict. Return
   * `undefined` to refuse.
   * @default no client may read events or use a condition
   */
  readonly eventNeeds?: (read: {
    readonly principal: Principal
    readonly filters: readonly { readonly tags: readonly string[]; readonly types: readonly string[] }[]
  }) => readonly Need[] | undefined
  /**
   * Like `eventNeeds`, for the option `erase`. It applies in addition to `commandNeeds`.
   * @default no client may erase
   */
  readonly eraseNeeds?: StoreAuthorization['eventNeeds']
  /**
   * Like `eventNeeds`, for an erasure with `remove`. It applies in addition to `eraseNeeds`.
   * @default no client may remove events in place of masking them
   */
  readonly removeNeeds?: StoreAuthorization['eventNeeds']
  /**
   * The permissions that a caller needs, all of them, to read the rows of a table: a client with `changes`, or an operator with
   * `quorate store rows` or the console. `projection` is absent for a table of the store itself. Return `undefined` to refuse.
   *
   * Only `changes` passes `prefix`: the first key fields of the requested rows, and empty for the whole table. It calls this
   * function for each selection, when a request arrives and again before each response.
   * A selection by `where` has that field and value, and an empty `prefix`: a function that ignores `where` sees the whole table.
   * @default nobody may
   */
  readonly rowNeeds?: (read: {
    readonly principal: Principal
    readonly table: string
    readonly projection?: string | undefined
    readonly prefix?: readonly (string | number)[] | undefined
    readonly where?: Readonly<Record<string, string>> | undefined
  }) => readonly Need[] | undefined
  /**
   * The permissions that a client needs, all of them, to run or manage the consumer `name`, beside those for its events and
   * commands. Return `undefined` to leave it to the nodes.
   * @default only nodes may
   */
  readonly consumerNeeds?: (use: {
    readonly principal: Principal
    readonly name: string
  }) => readonly Need[] | undefined
  /** The required permissions of each API in `handlers`, by key. Every one must be listed. @default none */
  readonly needs?: ReadonlyMap<number, NeedsOf>
}
