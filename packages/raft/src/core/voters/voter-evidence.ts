import type { Offset } from '@quorate/base'
import type { NodeId, Voter } from '../../messages.ts'

/** Superseded processes that are remembered; the oldest is forgotten first. */
const maxSuperseded = 128

/** What this process has observed of other voters. It outlives epochs and roles, but not a restart. */
export class VoterEvidence {
  /** The committed offset that each voter is known to have stored. */
  readonly #stored = new Map<NodeId, { readonly directoryId: string; readonly offset: Offset }>()
  /** Processes that are dead or duplicates, and how many of their fetches were refused. */
  readonly #superseded = new Map<string, { count: number; stream: number }>()

  /** Records that `voter` has stored the committed records before `offset`. A correct voter never loses them. */
  noteStored({ id, directoryId }: Voter, offset: Offset): void {
    if (directoryId === undefined || offset <= this.storedBy(id, directoryId)) return
    this.#stored.set(id, { directoryId, offset })
  }

  /** The offset that the voter's log is known to have reached; 0 if nothing is known. */
  storedBy(id: NodeId, directoryId: string): Offset {
    const stored = this.#stored.get(id)
    return stored?.directoryId === directoryId ? stored.offset : 0
  }

  /** Records that a different process answered at the address of voter `id` after this one had started. */
  supersede(id: NodeId, incarnation: number | undefined): void {
    const key = `${id}/${incarnation}`
    if (incarnation === undefined || this.#superseded.has(key)) return
    this.#superseded.set(key, { count: 0, stream: -1 })
    if (this.#superseded.size > maxSuperseded) this.#superseded.delete(this.#superseded.keys().next().value!)
  }

  /**
   * Counts a fetch from a superseded process. The fetches of one stream count once, because all of them can outlive their process.
   *
   * @returns the count so far, or 0 if the process is not superseded
   */
  countIfSuperseded(id: NodeId, incarnation: number | undefined, stream?: number): number {
    const refused = this.#superseded.get(`${id}/${incarnation}`)
    if (refused === undefined) return 0
    if (stream === undefined || stream > refused.stream) refused.count += 1
    refused.stream = Math.max(refused.stream, stream ?? -1)
    return refused.count
  }
}
