/**
 * Keeps your own tables and events in a durable, replicated log, and changes them through atomic commands.
 *
 * This entry point exports the current API from `src/`, and the deprecated API of release 0.1 from `compat/`.
 *
 * @packageDocumentation
 */
export * from './src/index.ts'
export * from './compat/index.ts'
// Both define this name. The overload in compat/ accepts the current form too.
export { openStore } from './compat/index.ts'
