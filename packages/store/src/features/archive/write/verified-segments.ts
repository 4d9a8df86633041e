import { segmentsOf } from '../format/documents.ts'
import { type ArchiveObjects, ifDamaged } from '../objects.ts'

/** More spans than this outweigh the rest of a manifest. Each call of `within` adds one. */
const manySpans = 32

/**
 * Verifies a segment before a base shares it or retention relies on it, and remembers the intact ones until
 * `forget`.
 */
export class VerifiedSegments {
  readonly #objects: ArchiveObjects
  #intact = new Set<string>()
  /** The segments of the bases with many spans. The other manifests are cheap to read again, which also finds their damage sooner. */
  readonly #ofBases = new Map<string, readonly string[]>()

  constructor(objects: ArchiveObjects) {
    this.#objects = objects
  }

  async isIntact(name: string, onDamage: (error: Error) => void): Promise<boolean> {
    if (this.#intact.has(name)) return true
    if ((await this.#objects.segment(name).catch(ifDamaged(onDamage))) === undefined) return false
    this.#intact.add(name)
    return true
  }

  /** Reads which segments a base has. @throws STORE_ARCHIVE_DAMAGED */
  async readNames(base: string): Promise<readonly string[]> {
    this.#ofBases.delete(base)
    const manifest = await this.#objects.manifest(base)
    const names = segmentsOf(manifest)
    if ((manifest.spans?.list.length ?? 0) > manySpans) this.#ofBases.set(base, names)
    return names
  }

  /** Like `readNames`, but may remember them. */
  async names(base: string): Promise<readonly string[]> {
    return this.#ofBases.get(base) ?? this.readNames(base)
  }

  /** Has every segment verified again. Otherwise later damage would go unnoticed, and the set would keep growing. */
  forget(): void {
    this.#intact = new Set()
    this.#ofBases.clear()
  }
}
