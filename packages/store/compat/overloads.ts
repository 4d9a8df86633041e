import { openStore as open } from '../src/api/open/open-store.ts'
import type { RecordOf, RecordTypes, StoreDefinition } from './definition.ts'
import { openStore as openOnRaft, type StoreOptions } from './open-store.ts'
import type { Store } from './store.ts'

type CurrentOpenStore = typeof open

// TypeScript 5 explains a wrong call against every overload if there are up to three, and otherwise against the last alone. The
// repetitions make that the current form, which is inherited. An intersection would merge them.
interface OpenStore extends CurrentOpenStore {
  /** @deprecated Use `await openStore(definition, { path })` with tables, events and commands. */
  <Types extends RecordTypes, Image>(
    definition: StoreDefinition<Types, Image>,
    options: StoreOptions,
  ): Store<Image, RecordOf<Types>>
  /** @deprecated Use `await openStore(definition, { path })` with tables, events and commands. */
  <Types extends RecordTypes, Image>(
    definition: StoreDefinition<Types, Image>,
    options: StoreOptions,
  ): Store<Image, RecordOf<Types>>
  /** @deprecated Use `await openStore(definition, { path })` with tables, events and commands. */
  <Types extends RecordTypes, Image>(
    definition: StoreDefinition<Types, Image>,
    options: StoreOptions,
  ): Store<Image, RecordOf<Types>>
}

/** Opens a store: on one disk, as a member of a quorum, or on a log backend. */
export const openStore = ((definition: never, options: never) =>
  isLegacy(definition) ? openOnRaft(definition, options) : open(definition, options)) as unknown as OpenStore

/** The parts of today's definitions are objects, and never plain functions. */
function isLegacy(definition: Partial<StoreDefinition<RecordTypes, unknown>> | undefined): boolean {
  return (
    typeof definition?.empty === 'function' &&
    typeof definition.fold === 'function' &&
    'records' in definition
  )
}
