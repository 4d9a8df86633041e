import { type ArchiveObjects, ifDamaged } from '../objects.ts'

/**
 * Verifies a segment before a base shares it or retention relies on it, and remembers the intact ones until
 * `forget`.
 */
export class VerifiedSegments {
  readonly #objects: ArchiveObjects
  #intact = new Set<string>()

  constructor(objects: ArchiveObjects) {
    this.#objects = objects
  }

  async isIntact(name: string, onDamage: (error: Error) => void): Promise<boolean> {
    if (this.#intact.has(name)) return true
    if ((await this.#objects.segment(name).catch(ifDamaged(onDamage))) === undefined) return false
    this.#intact.add(name)
    return true
  }

  /** Has every segment verified again. Otherwise later damage would go unnoticed, and the set would keep growing. */
  forget(): void {
    this.#intact = new Set()
  }
}
