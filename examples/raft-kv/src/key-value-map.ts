import type { Batch, Offset } from '@quorate/base'
import { isControlBatch, type StateMachine } from '@quorate/raft'

/** A value, and the offset of the write that set it. */
export type Entry = readonly [value: string, revision: Offset]

/** A write to one key, as stored in the log. Without a value it deletes the key. */
export interface Command {
  readonly key: string
  readonly value?: string
  /** The revision that the key must have; `null` if it must be absent. */
  readonly expected?: Offset | null
}

/** The state machine: a map that every node folds from the committed log. */
export class KeyValueMap implements StateMachine {
  #entries = new Map<string, Entry>()
  readonly #conflicts = new Map<Offset, Offset | null>()

  get(key: string): Entry | undefined {
    return this.#entries.get(key)
  }

  /** The key's actual revision, if the write at `offset` failed its condition. Call it as soon as the write is committed. */
  conflict(offset: Offset): Offset | null | undefined {
    return this.#conflicts.get(offset)
  }

  apply(batches: readonly Batch[]): void {
    for (const batch of batches) {
      if (isControlBatch(batch)) continue
      this.#apply(JSON.parse(new TextDecoder().decode(batch.payload)) as Command, batch.baseOffset)
    }
  }

  /** Conditions are evaluated when a write is applied, so the map ignores leadership. */
  leadership(): void {}

  /** The current entries, one per line. They are copied, because `apply` continues while the lines are written. */
  snapshot(): Iterable<Uint8Array> {
    return linesOf([...this.#entries])
  }

  /** Loads the output of `snapshot`. A damaged snapshot throws at its end, so the old entries are kept until then. */
  async load(contents: AsyncIterable<Uint8Array>): Promise<void> {
    const [entries, decoder] = [new Map<string, Entry>(), new TextDecoder()]
    let rest = ''
    for await (const piece of contents) {
      const lines = (rest + decoder.decode(piece, { stream: true })).split('\n')
      rest = lines.pop()!
      for (const line of lines) entries.set(...(JSON.parse(line) as [string, Entry]))
    }
    this.#entries = entries
  }

  #apply({ key, value, expected }: Command, offset: Offset): void {
    const [, revision = null] = this.#entries.get(key) ?? []
    if (expected !== undefined && expected !== revision) {
      this.#conflicts.set(offset, revision)
      // Evict the oldest conflict; its caller has read it by now.
      if (this.#conflicts.size > 100_000) this.#conflicts.delete(this.#conflicts.keys().next().value!)
    } else if (value === undefined) this.#entries.delete(key)
    else this.#entries.set(key, [value, offset])
  }
}

function* linesOf(entries: readonly [string, Entry][]): Iterable<Uint8Array> {
  for (const entry of entries) yield Buffer.from(`${JSON.stringify(entry)}\n`)
}
