/** The published entry point: the current API, and the deprecated API of release 0.1. */
export * from './src/index.ts'
export * from './compat/index.ts'
// Both define this name. The overload in compat/ accepts the current form too.
export { openStore } from './compat/index.ts'
