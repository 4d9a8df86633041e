/** The API of release ef621f8. This folder is frozen: it gets fixes, and no features. */
export {
  /** @deprecated Call the controller through `connectStore(controller, { peers })`. */
  alterPartitionApi,
} from './api/alter-partition.ts'
export {
  /** @deprecated Call the controller through `connectStore(controller, { peers })`. */
  brokerHeartbeatApi,
  /** @deprecated Call the controller through `connectStore(controller, { peers })`. */
  brokerRegistrationApi,
  /** @deprecated Call the controller through `connectStore(controller, { peers })`. */
  unregisterBrokerApi,
} from './api/brokers.ts'
export {
  /** @deprecated Call the controller through `connectStore(controller, { peers })`. */
  barrierApi,
  /** @deprecated Call the controller through `connectStore(controller, { peers })`. */
  describeClusterApi,
  /** @deprecated Call the controller through `connectStore(controller, { peers })`. */
  describeQuorumApi,
  /** @deprecated Call the controller through `connectStore(controller, { peers })`. */
  imageHashApi,
} from './api/cluster.ts'
export {
  /** @deprecated Call the controller through `connectStore(controller, { peers })`. */
  createPartitionsApi,
  /** @deprecated Call the controller through `connectStore(controller, { peers })`. */
  createTopicsApi,
  /** @deprecated Call the controller through `connectStore(controller, { peers })`. */
  deleteTopicsApi,
  /** @deprecated Call the controller through `connectStore(controller, { peers })`. */
  describeTopicsApi,
} from './api/topics.ts'
export {
  /** @deprecated Call the controller through `connectStore(controller, { peers })`. */
  legacyHandlers,
} from './bridge/handlers.ts'
export {
  /** @deprecated Read the `Store` itself. */
  legacyStoreView,
} from './bridge/store-view.ts'
export {
  /** @deprecated Call the controller through `connectStore(controller, { peers })`. */
  controllerClient,
  /** @deprecated Call the controller through `connectStore(controller, { peers })`. */
  ControllerClientError,
  /** @deprecated Call the controller through `connectStore(controller, { peers })`. */
  type ControllerAddress,
  /** @deprecated Call the controller through `connectStore(controller, { peers })`. */
  type ControllerClient,
  /** @deprecated Call the controller through `connectStore(controller, { peers })`. */
  type ControllerClientErrorCode,
  /** @deprecated Call the controller through `connectStore(controller, { peers })`. */
  type ControllerClientOptions,
  /** @deprecated Call the controller through `connectStore(controller, { peers })`. */
  type ControllerRequestOptions,
} from './client.ts'
export {
  /** @deprecated Use `openStore(controller, options)`. */
  openController,
  /** @deprecated Use `openStore(controller, options)`. */
  type Controller as LegacyController,
  /** @deprecated Use `openStore(controller, options)`. */
  type ControllerOptions,
  /** @deprecated Use `openStore(controller, options)`. */
  type ControllerStatus,
} from './controller.ts'
export {
  /** @deprecated Commands throw `Refusal` and `StoreError`. */
  ControllerError,
  /** @deprecated Commands throw `Refusal` and `StoreError`. */
  OUTCOME_UNKNOWN,
} from './errors.ts'
export {
  /** @deprecated Use `deltaBetween` and `ImageDelta`. */
  metadataDelta,
  /** @deprecated Use `deltaBetween` and `ImageDelta`. */
  type BrokerDelta,
  /** @deprecated Use `deltaBetween` and `ImageDelta`. */
  type ConfigDelta,
  /** @deprecated Use `deltaBetween` and `ImageDelta`. */
  type MetadataDelta,
  /** @deprecated Use `deltaBetween` and `ImageDelta`. */
  type PartitionDelta,
} from './image/delta.ts'
export {
  /** @deprecated Compare `stateHash` of `client.view()`. */
  imageHash,
} from './image/hash.ts'
export {
  /** @deprecated Use `ControllerImage` and `topicNamed`. */
  isActive,
  /** @deprecated Use `ControllerImage` and `topicNamed`. */
  topicByName,
  /** @deprecated Use `ControllerImage` and `topicNamed`. */
  type BrokerImage,
  /** @deprecated Use `ControllerImage` and `topicNamed`. */
  type Endpoint,
  /** @deprecated Use `ControllerImage` and `topicNamed`. */
  type ImageMap,
  /** @deprecated Use `ControllerImage` and `topicNamed`. */
  type MetadataImage,
  /** @deprecated Use `ControllerImage` and `topicNamed`. */
  type PartitionImage,
  /** @deprecated Use `ControllerImage` and `topicNamed`. */
  type PartitionSet,
  /** @deprecated Use `ControllerImage` and `topicNamed`. */
  type TopicImage,
} from './image/image.ts'
export {
  /** @deprecated Use `controller`. */
  metadata,
} from './metadata.ts'
export {
  /** @deprecated Use `client.read` of `connectStore`. */
  metadataReadHandlers,
  /** @deprecated Use `client.read` of `connectStore`. */
  type MetadataReadOptions,
} from './read-handlers.ts'
export {
  /** @deprecated Use `ControllerRecord`. */
  metadataRecords,
  /** @deprecated Use `ControllerRecord`. */
  type MetadataRecord,
  /** @deprecated Use `ControllerRecord`. */
  type MetadataRecordOf,
} from './records.ts'
export {
  /** @deprecated A partition without a leader has `leader: -1`. */
  NO_LEADER,
} from './records/fields.ts'
