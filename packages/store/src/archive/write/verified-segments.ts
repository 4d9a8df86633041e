import type { Logger } from '@quorate/base'
import { type ArchiveObjects, ifDamaged } from '../objects.ts'

/**
 * Verifies a segment before a base shares it or retention relies on it, and remembers the intact ones until
 * `forget`.
 */
export class VerifiedSegments {
  readonly #objects: ArchiveObjects
  readonly #logger: Logger
  #intact = new Set<string>()

  constructor({ objects, logger }: { readonly objects: ArchiveObjects; readonly logger: Logger }) {
    this.#objects = objects
    this.#logger = logger
  }

  async isIntact(name: string): Promise<boolean> {
    if (this.#intact.has(name)) return true
    const warn = (err: Error): void => this.#logger.warn({ code: 'STORE_ARCHIVE_DAMAGED', err }, err.message)
    if ((await this.#objects.segment(name).catch(ifDamaged(warn))) === undefined) return false
    this.#intact.add(name)
    return true
  }

  /** Has every segment verified again. Otherwise later damage would go unnoticed, and the set would keep growing. */
  forget(): void {
    this.#intact = new Set()
  }
}
