/**
 * The conformance suite for a {@link ShardStorage}. It works with any test runner.
 *
 * @packageDocumentation
 */
export { storageConformance } from './storage.ts'
export type { StorageConformanceOptions } from './storage.ts'
