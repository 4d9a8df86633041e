import type { Address } from '@quorate/transport'
import type { Commands } from '../../client/calls/commands-of.ts'
import type { EventStreams } from '../../client/events/event-streams.ts'
import type {
  ClientChange,
  ClientChangesOptions,
  TableSelection,
} from '../../features/changes/client/client-change.ts'
import type { Consuming } from '../../features/consumers/client/consumer.ts'
import type { NodeView } from '../../protocol/messages/view-message.ts'
import type { StoreStatus } from '../../protocol/status.ts'
import type { Definition } from '../../schema/definition/parts.ts'
import type { Execute } from '../../state-machine/commands/execute.ts'
import type { ClientMembers } from './client-members.ts'

/** The commands and events of a store, for a process that keeps no replica. */
export interface StoreClient<D extends Definition>
  extends Commands<D>, EventStreams<D>, Consuming<D>, AsyncDisposable {
  /**
   * Runs read-only commands on one node's image. It needs no leader, and may be stale. A node that is still loading
   * the store serves none. A result is older than an earlier one only if every reachable node is, and the client then warns
   * with STORE_NODE_BEHIND. It stays with the first of `peers` that responds, or else with a voter until a peer has caught up.
   *
   * @throws the command's `Refusal`; STORE_READ_ONLY: the command writes; STORE_UNREACHABLE; STORE_INPUT_INVALID,
   *   STORE_COMMAND_FAILED, STORE_CLOSED
   */
  readonly read: Execute<D>
  /**
   * Follows chosen tables and key prefixes. Each change leads to a committed state, and offsets never decrease unless the store has lost its log. The first change
   * includes every write that was committed before the iteration began.
   *
   * A change is a reset without `after`, after a restore, and when the node no longer knows what has changed. Other changes are
   * yielded only if they have rows. The iteration outlasts restarts, failovers and unreachable nodes, and logs its retries. If no
   * node has reached `after`, it waits, and warns with STORE_NODE_BEHIND. With an `authorization`, `rowNeeds` must allow each selection.
   *
   * @throws STORE_QUERY_INVALID, STORE_NOT_AUTHORIZED, STORE_MOVED, STORE_CLOSED. If no reachable node can serve it:
   *   STORE_TABLE_UNKNOWN, STORE_RECORD_UNREADABLE (a row needs a newer
   *   definition), STORE_UNREACHABLE (a refused login)
   */
  changes<const Selection extends TableSelection<D>>(
    options: ClientChangesOptions<Selection>,
  ): AsyncIterable<ClientChange<D, Selection>>
  /**
   * One node's view of itself and of the quorum.
   *
   * @param address - @default one of `peers`: the one that `read` uses, if it responds
   * @throws STORE_UNREACHABLE
   */
  view(address?: Address): Promise<NodeView>
  /**
   * The status of one node: see `Store.status`. With an `authorization`, it needs `describe` on the `cluster`.
   *
   * @param address - @default one of `peers`: the one that `read` uses, if it responds
   * @throws STORE_UNREACHABLE, STORE_NOT_AUTHORIZED
   */
  status(address?: Address): Promise<StoreStatus>
  /** See `Store.purge`. With an `authorization`, it needs `alter` on the `cluster`. */
  purge(options?: { readonly signal?: AbortSignal }): Promise<void>
  /** Lists and changes the members. @throws STORE_CLOSED, and what `Members` throws */
  readonly members: ClientMembers
  /** Closes the connections. Pending calls reject with STORE_CLOSED or STORE_OUTCOME_UNKNOWN, and later ones with STORE_CLOSED. Idempotent. */
  close(): Promise<void>
}
