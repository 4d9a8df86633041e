/**
 * A log backend that keeps a store in etcd.
 *
 * @packageDocumentation
 */
export { etcd } from './etcd.ts'
export type { EtcdOptions } from './etcd.ts'
export type { EtcdTls } from './channel-security.ts'
export type { EtcdAccess } from './client.ts'
