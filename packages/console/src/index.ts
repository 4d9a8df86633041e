/**
 * A read-only web console for a cluster. It builds responses; the caller owns the HTTP server and the login.
 *
 * @packageDocumentation
 */
export { consoleAsset } from './assets.ts'
export { consoleNeeds } from './brokers/apis.ts'
export { consoleHandlers } from './brokers/handlers.ts'
export type { BrokerSource, GroupSource } from './brokers/handlers.ts'
export { openConsole } from './console.ts'
export type { ConsoleOptions, ConsoleRequest, WebConsole } from './console.ts'
export type { ConsoleReply } from './reply.ts'
export type { Viewer } from './viewer.ts'
