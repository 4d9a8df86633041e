import type { Change, Image } from '@quorate/store'
import type { coordination } from '@quorate/coordination/testing'

type Definition = typeof coordination

/** A change of one path, with its revision. Deleted: no value. */
export interface SettingVersion {
  readonly revision: number
  readonly value: unknown
}

/** The committed state, as soon as any node shows it: current sessions and places, and the full history of settings. */
export class History {
  readonly #onSessionOver: (id: number) => void
  readonly #settings = new Map<string, SettingVersion[]>()
  readonly #sessions = new Set<number>()
  #end = 0
  #image: Image<Definition> | undefined

  constructor(onSessionOver: (id: number) => void) {
    this.#onSessionOver = onSessionOver
  }

  /** The latest image. */
  get image(): Image<Definition> | undefined {
    return this.#image
  }

  /** Some node shows `change`. */
  onChange({ offset, image, records }: Change<Definition>): void {
    if (offset <= this.#end) return
    for (const record of records ?? []) {
      if (record.type === 'settings' && 'set' in record) this.#note(record.set.path, record.set)
      if (record.type === 'deletions' && 'set' in record)
        this.#note(record.set.path, { revision: record.set.revision, value: undefined })
    }
    this.#end = offset
    this.#image = image
    // Not from `rows`: a node that starts from a snapshot does not know the previous rows.
    for (const id of this.#sessions) {
      if (image.sessions.get(id) !== undefined) continue
      this.#sessions.delete(id)
      this.#onSessionOver(id)
    }
    for (const { id } of image.sessions) this.#sessions.add(id)
  }

  /** All changes of `path`, oldest first. */
  versions(path: string): readonly SettingVersion[] {
    return this.#settings.get(path) ?? []
  }

  /** What all paths held at `revision`. */
  settingsAt(revision: number): ReadonlyMap<string, SettingVersion> {
    const found = new Map<string, SettingVersion>()
    for (const [path, versions] of this.#settings) {
      const version = versions.findLast((version) => version.revision <= revision)
      if (version?.value !== undefined) found.set(path, version)
    }
    return found
  }

  #note(path: string, { revision, value }: SettingVersion): void {
    const versions = this.#settings.getOrInsert(path, [])
    // A lagging node repeats changes that were seen on others.
    if (revision > (versions.at(-1)?.revision ?? -1)) versions.push({ revision, value })
  }
}
