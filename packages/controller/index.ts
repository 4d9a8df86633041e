/** The published entry point: the current API, and the deprecated API of release ef621f8. */
export * from './src/index.ts'
export * from './compat/index.ts'
