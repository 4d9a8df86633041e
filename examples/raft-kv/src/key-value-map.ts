import type { Batch, StateMachine } from '@quorate/raft'
import { changesOf, commandsIn, type Entries, type Entry } from './commands.ts'
import { entriesIn, lineOf } from './snapshot-lines.ts'

/** The state machine in memory: a map that every node folds from the committed log. */
export class KeyValueMap implements StateMachine, Entries {
  #entries = new Map<string, Entry>()

  get(key: string): Entry | undefined {
    return this.#entries.get(key)
  }

  apply(batches: readonly Batch[]): void {
    for (const [command, offset] of commandsIn(batches)) {
      for (const [key, entry] of changesOf(command, offset, this.#entries.get(command.key))) {
        if (entry === undefined) this.#entries.delete(key)
        else this.#entries.set(key, entry)
      }
    }
  }

  /** Conditions are evaluated when a write is applied, so the map ignores leadership. */
  leadership(): void {}

  /** The entries are copied before the first `yield`, because `apply` continues while the lines are written. */
  *snapshot(): Iterable<Uint8Array> {
    const entries = [...this.#entries]
    for (const entry of entries) yield lineOf(entry)
  }

  /** A damaged snapshot throws at its end, so the old entries are kept until then. */
  async load(contents: AsyncIterable<Uint8Array>): Promise<void> {
    const entries = new Map<string, Entry>()
    for await (const some of entriesIn(contents)) for (const [key, entry] of some) entries.set(key, entry)
    this.#entries = entries
  }
}
