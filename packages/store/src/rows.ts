/**
 * What tables are made of, for those who keep rows in a way of their own.
 *
 * @packageDocumentation
 */
export type { GroupWriter, RecordReader, RecordWriter, RowsUpdate } from './definition/rows.ts'
export { differences } from './image/differences.ts'
export { orderedMap } from './image/ordered-map.ts'
export type { OrderedMap } from './image/ordered-map.ts'
