/** The published entry point: the current API, and the deprecated API of release 0.1. */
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
