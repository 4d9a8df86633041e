/**
 * The controller state machine: it folds Kafka's metadata records into an image, and has the operations that write them.
 *
 * This entry point exports the current API from `src/`, and the deprecated API of release 0.1 from `compat/`.
 *
 * @packageDocumentation
 */
export * from './src/index.ts'
export * from './compat/index.ts'
