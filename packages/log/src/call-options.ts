/** The options of the calls that are too frequent for a schema. Every implementation of the log refuses any other name. */
export const callOptions = {
  append: ['expectedEndOffset', 'signal'],
  write: ['truncateTo', 'batches', 'hardState', 'checkpoint', 'givesPayloads'],
  read: ['maxBytes'],
  reset: ['force', 'checkpoint'],
  compact: ['everything'],
} as const
