import { EventReader, type EventReaderOptions } from './event-reader.ts'
import { TagComparison, type TagComparisonOptions } from './tags/tag-comparison.ts'

/** Dependencies of {@link openReader}. */
export interface OpenReaderOptions
  extends TagComparisonOptions, Omit<EventReaderOptions, 'comparison' | 'waitMs'> {
  readonly commandTimeoutMs: number
}

/** Creates the reader of a node or a client, and the comparison of tags that its reads and conditions share. */
export function openReader(options: OpenReaderOptions): {
  readonly reader: EventReader
  readonly comparison: TagComparison
} {
  const comparison = new TagComparison(options)
  // The response to a long poll must arrive before its request times out.
  const waitMs = options.commandTimeoutMs / 2
  return { comparison, reader: new EventReader({ ...options, comparison, waitMs }) }
}
