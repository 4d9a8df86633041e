/**
 * The runtime of a store, for simulators that supply the clock, randomness, network and Raft node. Applications use
 * `openStore`.
 *
 * @packageDocumentation
 */
export { recordedSchemaId } from '../protocol/announcements.ts'
export { readBatch } from '../protocol/batch-codec.ts'
export { decodeRequests } from '../protocol/messages/command-messages.ts'
export { decodeReplies } from './decode-replies.ts'
export {
  /** @deprecated Its members are the store's internals, and those added since release 0.5 may change. Use `given`, or `stateMachineOf`. */
  engineOf,
} from '../state-machine/engine.ts'
export { openLink } from '../backends/raft/link.ts'
export type { Link, LinkOptions } from '../backends/raft/link.ts'
export { ByteWriter } from '../schema/bytes/byte-writer.ts'
export { RaftOrdering } from '../backends/raft/raft-ordering.ts'
export type { CommandLink, RaftOrderingOptions } from '../backends/raft/raft-options.ts'
export {
  /** @deprecated Its members are the store's internals, and those added since release 0.5 may change. Use `openStore`, which takes a clock, randomness and a transport. */
  StoreNode,
} from '../assembly/store-node.ts'
export type {
  /** @deprecated Use `openStore` and its `StoreOptions`. */
  StoreNodeOptions,
} from '../node/node-options.ts'
