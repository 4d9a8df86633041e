/** The API of release ef621f8. This folder is frozen: it gets fixes, and no features. */
export {
  /** @deprecated Define a store with `table`, `event`, `fold` and `command`. */
  defineStore,
  /** @deprecated Define a store with `table`, `event`, `fold` and `command`. */
  type RecordOf as LegacyRecordOf,
  /** @deprecated Define a store with `table`, `event`, `fold` and `command`. */
  type RecordPosition,
  /** @deprecated Define a store with `table`, `event`, `fold` and `command`. */
  type RecordType,
  /** @deprecated Define a store with `table`, `event`, `fold` and `command`. */
  type RecordTypes,
  /** @deprecated Define a store with `table`, `event`, `fold` and `command`. */
  type StoreDefinition,
} from './definition.ts'
export {
  /** @deprecated Use `StoreOptions`. */
  type StoreOptions as LegacyStoreOptions,
} from './open-store.ts'
export { openStore } from './overloads.ts'
export {
  /** @deprecated Use `Change`. */
  type Change as LegacyChange,
} from './store.ts'
export {
  /** @deprecated Use `command`. */
  type Decision,
} from './store.ts'
export {
  /** @deprecated Use `Store`. */
  type Store as LegacyStore,
} from './store.ts'
export {
  /** @deprecated Use `store.members.view()`. */
  type StoreLeadership,
} from './store.ts'
