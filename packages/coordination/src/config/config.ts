import { serialize } from 'node:v8'
import { errorMessage } from '@quorate/base/internal'
import { Refusal } from '@quorate/store'
import type { CoordinationStore } from '../coordination-store.ts'
import { CoordinationError } from '../errors.ts'
import { checkName } from '../names.ts'
import {
  checkStored,
  type ConfigSchemas,
  type InputAt,
  parseValue,
  type PathOf,
  type ValueAt,
} from './schemas.ts'
import type { ConfigChange, Setting, SettingChange, WatchOptions } from './setting.ts'
import { watchSettings } from './watch.ts'

/** Maximum size of one value. */
const maxValueBytes = 65_536
/** Maximum changes in one update. */
const maxChanges = 1_000

/** Configuration that all instances share: small values, by path. */
export class Config<Schemas extends ConfigSchemas = ConfigSchemas> {
  readonly #store: CoordinationStore
  readonly #schemas: Schemas

  constructor(store: CoordinationStore, schemas: Schemas) {
    this.#store = store
    this.#schemas = schemas
  }

  /** The value and revision at `path`, from the local replica; see `Cluster.sync`. @throws COORDINATION_CONFIG_INVALID: it fails this instance's schema */
  get<Path extends PathOf<Schemas>>(path: Path): Setting<ValueAt<Schemas, Path>> | undefined {
    const found = this.#store.image.settings.get(path)
    return found && (this.#checked(found) as Setting<ValueAt<Schemas, Path>>)
  }

  /** All values whose paths begin with `prefix`, in the order of the paths. */
  *list<Prefix extends string>(
    prefix: Prefix,
  ): Generator<Setting<ValueAt<Schemas, Prefix>>, void, undefined> {
    for (const found of this.#store.image.settings.prefix(prefix))
      yield this.#checked(found) as Setting<ValueAt<Schemas, Prefix>>
  }

  /** Parses a value, and stores the schema's output. @returns its revision @throws what {@link update} throws */
  set<Path extends PathOf<Schemas>>(
    path: Path,
    value: InputAt<Schemas, Path>,
    { ifRevision }: { readonly ifRevision?: number } = {},
  ): Promise<number> {
    return this.update([{ path, value, ...(ifRevision === undefined ? {} : { ifRevision }) }])
  }

  /** Deletes a value, if there is one. @returns the revision of the deletion @throws what {@link update} throws */
  delete(path: PathOf<Schemas>, { ifRevision }: { readonly ifRevision?: number } = {}): Promise<number> {
    return this.update([{ path, ...(ifRevision === undefined ? {} : { ifRevision }) }])
  }

  /**
   * Applies the changes atomically.
   *
   * @returns the new revision of every changed path
   * @throws COORDINATION_CONFIG_CHANGED (a revision did not match; `details` has `path` and `revision`), COORDINATION_CONFIG_INVALID,
   *   COORDINATION_NAME_INVALID, COORDINATION_LIMIT_EXCEEDED: nothing was changed; what `execute` of a store throws
   */
  async update(changes: readonly SettingChange<PathOf<Schemas>>[]): Promise<number> {
    if (changes.length > maxChanges) throw exceeded(`the update has ${changes.length} changes`, maxChanges)
    const checked = changes.map(({ path, value, ifRevision }) => {
      checkName(path)
      const expected = ifRevision === undefined ? {} : { ifRevision }
      if (value === undefined) return { path, value, isDeletion: true, ...expected }
      const bytes = sizeOf(path, value)
      if (bytes > maxValueBytes) throw exceeded(`the value of '${path}' takes ${bytes} bytes`, maxValueBytes)
      return { path, value: parseValue(this.#schemas, path, value), isDeletion: false, ...expected }
    })
    const answer = await this.#store.attempt.configure({ changes: checked })
    if (!(answer instanceof Refusal)) return answer
    if (answer.code === 'too-many')
      throw exceeded('the update would create too many paths', answer.details.most)
    const { path, revision } = answer.details
    const expected = changes.find(
      (change) => change.path === path && change.ifRevision !== undefined,
    )?.ifRevision
    const message = `revision mismatch for '${path}': expected ${expected}, found ${revision}. Read it again and retry`
    throw new CoordinationError('COORDINATION_CONFIG_CHANGED', message, { path, revision })
  }

  /** Yields the changes below `prefix`. A slow reader gets several merged into one step, and never misses one. */
  watch<Prefix extends string>(
    prefix: Prefix,
    options: WatchOptions = {},
  ): AsyncIterable<ConfigChange<ValueAt<Schemas, Prefix>>> {
    return watchSettings(this.#store, prefix, options, (found) => this.#checked(found)) as AsyncIterable<
      ConfigChange<ValueAt<Schemas, Prefix>>
    >
  }

  #checked(found: Setting): Setting {
    return { ...found, value: checkStored(this.#schemas, found.path, found.value) }
  }
}

function sizeOf(path: string, value: unknown): number {
  try {
    return serialize(value).byteLength
  } catch (cause) {
    const message = `the value of '${path}' is invalid: ${errorMessage(cause)}`
    throw new CoordinationError('COORDINATION_CONFIG_INVALID', message, { path }, { cause })
  }
}

function exceeded(what: string, most: number): CoordinationError {
  return new CoordinationError('COORDINATION_LIMIT_EXCEEDED', `${what}; the limit is ${most}`, { most })
}
