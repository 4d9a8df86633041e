/**
 * The broker: its delta applier turns changes of the metadata into local work, and it stores and replicates its partitions.
 *
 * This entry point exports the current API from `src/`, and the deprecated API of release 0.1 from `compat/`.
 *
 * @packageDocumentation
 */
export * from './src/index.ts'
export * from './compat/index.ts'
// Both define this name. The overload in compat/ accepts the current form too.
export { openBroker } from './compat/index.ts'
