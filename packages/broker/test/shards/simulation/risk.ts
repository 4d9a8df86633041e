import type { ShardedSystem } from '../sharded-system.ts'

/**
 * Keeps the faults within the guarantees, which cover the lost data of one server at a time. They cover none under a minimum of 1, or
 * after a change of the minimum has cleared the eligible leader replicas.
 */
export class Risk {
  readonly #system: ShardedSystem
  #current: { readonly cause: number | 'minimum'; readonly isOver: () => boolean } | undefined

  constructor(system: ShardedSystem) {
    this.#system = system
  }

  /** The server that may lack confirmed writes without the controller's knowledge, or the changed minimum. */
  get cause(): number | 'minimum' | undefined {
    return this.#current?.cause
  }

  /** Takes a risk, unless there is one. It lasts until `isOver` holds and the ISRs are full. */
  take(cause: number | 'minimum', isOver: () => boolean): boolean {
    if (this.#current !== undefined) return cause === 'minimum' && this.cause === cause
    this.#current = { cause, isOver }
    return true
  }

  review(): void {
    if (this.#current?.isOver() === true && this.#system.isHealed) this.#current = undefined
  }
}
