/**
 * The transport port and the RPC layer above it.
 *
 * @packageDocumentation
 */
export { systemClock, systemRandom } from '@quorate/base'
export type { CancelSignal, Clock, Logger, Random } from '@quorate/base'
export { TransportError } from './errors.ts'
export type { TransportErrorCode } from './errors.ts'
export { AcceptedConnections } from './exchange/accepted-connections.ts'
export type { AcceptedConnection } from './exchange/accepted-connections.ts'
export { AnsweringEnd } from './exchange/answering-end.ts'
export { FrameKind } from './exchange/frame-kind.ts'
export type { FrameLink, FrameReceiver } from './exchange/frame-link.ts'
export { copyFrame, frameByteLength } from './exchange/outgoing-frame.ts'
export { MessageLink } from './exchange/message-link.ts'
export type { MessageChannelPort, MessageLinkLimits } from './exchange/message-link.ts'
export { RequestingEnd } from './exchange/requesting-end.ts'
export { defineApi, handle } from './rpc/api.ts'
export type { Api, ApiHandler, ApiVersion, HandledApi, RequestOf, ResponseOf, RpcContext } from './rpc/api.ts'
export type { Authentication, LoginCredentials, LoginMechanism, LoginStep } from './rpc/authentication.ts'
export type { Access, Authorization, Need, NeedsOf } from './rpc/authorization.ts'
export type { BodyCodec, BodyFormat, BodyIssue, BodySchema } from './rpc/body.ts'
export { certificatePrincipals } from './rpc/certificate-principals.ts'
export type { CertificateRule } from './rpc/certificate-principals.ts'
export { rpcClient } from './rpc/client.ts'
export type { RpcClient, RpcClientOptions, RpcRequestOptions } from './rpc/client.ts'
export { isOutcomeUnknown, RpcError } from './rpc/errors.ts'
export type { RpcErrorCode, RpcErrorDetails } from './rpc/errors.ts'
export { plainMechanism } from './rpc/scram/plain.ts'
export type { PlainServerOptions } from './rpc/scram/plain.ts'
export type { Principal } from './rpc/principal.ts'
export { scramLogin } from './rpc/scram/client.ts'
export type { ScramLogin } from './rpc/scram/client.ts'
export { scramCredential } from './rpc/scram/keys.ts'
export type { ScramCredential, ScramMechanism } from './rpc/scram/keys.ts'
export { scramMechanism } from './rpc/scram/server.ts'
export type { ScramServerOptions } from './rpc/scram/server.ts'
export { requestNames } from './rpc/request-names.ts'
export { serveRpc } from './rpc/server.ts'
export type { RpcServer, RpcServerOptions } from './rpc/server.ts'
export type { LogIn, WireFormat, WireHeader } from './rpc/wire-format.ts'
export type {
  Address,
  Connection,
  Listener,
  ListenOptions,
  OutgoingFrame,
  Peer,
  PeerIdentity,
  RequestContext,
  RequestHandler,
  Transport,
} from './transport.ts'
