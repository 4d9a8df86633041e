/**
 * Quorate's transport over TCP and TLS.
 *
 * @packageDocumentation
 */
export { tcp } from './tcp.ts'
export type { TcpOptions } from './options.ts'
export type { TlsCredentials, TlsCredentialsSource } from './tls/credentials.ts'
export { tlsFiles } from './tls/files.ts'
export type { TlsFiles } from './tls/files.ts'
export type { TlsOptions } from './tls/options.ts'
export type { ControlledConnection, FlowControl } from './flow-control.ts'
