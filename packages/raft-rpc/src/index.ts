/**
 * Encodes Raft's messages, and carries them over the RPC layer of `@quorate/transport`.
 *
 * @packageDocumentation
 */
export { clusterAction, quorumNeeds } from './access.ts'
export { rpcTransport } from './rpc-transport.ts'
export type { RpcRaftTransport, RpcTransportOptions } from './rpc-transport.ts'
