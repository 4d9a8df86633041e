/** The API of release ef621f8. This folder is frozen: it gets fixes, and no features. */
export { openBroker } from './overloads.ts'
export type {
  /** @deprecated Use `Broker`. */
  Broker as LegacyBroker,
} from './broker.ts'
export type {
  /** @deprecated Read `store.image`. */
  MetadataView,
  /** @deprecated Read `store.image`. */
  PartitionLeader,
} from './metadata/metadata-cache.ts'
export type {
  /** @deprecated Use `DeltaPublisher`. */
  MetadataPublisher,
  /** @deprecated Use `DeltaPublisher`. */
  PublishContext,
} from './metadata/publisher.ts'
export type {
  /** @deprecated Use `BrokerOptions`. */
  BrokerOptions as LegacyBrokerOptions,
} from './options.ts'
