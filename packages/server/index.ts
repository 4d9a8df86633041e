/**
 * Runs controllers and brokers as nodes: the `quorate` program, data directories, config files and a cluster client.
 *
 * This entry point exports the current API from `src/`, and the deprecated API of release 0.1 from `compat/`.
 *
 * @packageDocumentation
 */
export * from './src/index.ts'
export * from './compat/index.ts'
// Both define these names. The overloads in compat/ accept the current form too.
export {
  createTopics,
  describeCluster,
  describeQuorum,
  describeTopics,
  openNode,
  parseTopics,
  readTopicsFile,
} from './compat/index.ts'
