/**
 * The metadata records and their pure fold. It loads no native code, Raft or sockets. `@quorate/controller` has these names too.
 *
 * @packageDocumentation
 */
export {
  BrokerRecord,
  ControllerRecord,
  IsrChange,
  PartitionRecord,
  TopicRecord,
} from './records/controller-record.ts'
export { foldRecords } from './records/fold-records.ts'
export type { FoldResult } from './records/fold-records.ts'
export { deltaBetween, emptyImage, imageOffset } from './records/image-delta.ts'
export type { ControllerImage, ImageDelta } from './records/image-delta.ts'
export { ConfigResource } from './state/configs.ts'
export { OfflineDirectory } from './state/offline-directory.ts'
