/**
 * Defines the interface of a pluggable transport, and adds typed, versioned and authenticated requests on top of any transport.
 *
 * This entry point exports the current API from `src/`, and the deprecated API of release 0.1 from `compat/`.
 *
 * @packageDocumentation
 */
export * from './src/index.ts'
export * from './compat/index.ts'
// Both define this name. The overload in compat/ accepts the current form too.
export { serveRpc } from './compat/index.ts'
