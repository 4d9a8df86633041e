import { once } from 'node:events'
import type { LogEntry, SharedLog, StoredSnapshot } from '../../src/backends/shared/shared-log.ts'

/**
 * What a database offers: rows that are appended on a condition, and read by whoever looks. Answers get lost at random, before
 * and after the row is there, and so does word of new rows.
 */
export class SharedTable {
  entries: LogEntry[] = [{ number: 0, id: 0, bytes: new Uint8Array() }]
  snapshot: { readonly at: StoredSnapshot['at']; readonly pieces: readonly Uint8Array[] } | undefined
  readonly #random: () => number
  readonly #listeners = new Set<(number: number) => void>()
  readonly #isInstant: boolean

  /** @param options - `isInstant`: requests take no turn of the event loop, as a manual clock requires */
  constructor(random: () => number, { isInstant = false } = {}) {
    this.#isInstant = isInstant
    this.#random = random
  }

  /** A connection of a node's own, which may hear of new rows. */
  log({ maxEntryBytes = 4_194_304, hears = true } = {}): SharedLog {
    return {
      maxEntryBytes,
      open: async () => undefined,
      watch: async (onAppended, signal) => {
        if (hears) this.#listeners.add(onAppended)
        await once(signal, 'abort')
        this.#listeners.delete(onAppended)
      },
      append: async (after, entry) => {
        await this.#delay()
        const last = this.entries.at(-1)
        const isLost = this.#random() > 0.9
        const isLast = last?.number === after.number && last.id === after.id && !isLost
        if (isLast) this.#push(entry)
        await this.#delay()
        if (isLost || this.#random() > 0.9) throw new Error('the connection was lost')
        return isLast
      },
      read: async (number, count) => {
        await this.#delay()
        const entries = this.entries.filter((entry) => entry.number >= number).slice(0, count)
        return entries.map((entry) => {
          const { id, bytes } = entry
          return { number: entry.number, id, bytes: entry.number === number ? new Uint8Array() : bytes }
        })
      },
      newestSnapshot: async () => {
        const { snapshot } = this
        return snapshot && { at: snapshot.at, pieces: piecesOf(snapshot.pieces) }
      },
      saveSnapshot: async (at, pieces) => {
        const all: Uint8Array[] = []
        for await (const piece of pieces) all.push(Uint8Array.from(piece))
        if (at.number > (this.snapshot?.at.number ?? 0)) this.snapshot = { at, pieces: all }
      },
      deleteBefore: async (number) => {
        this.entries = this.entries.filter((entry) => entry.number >= number)
      },
      close: async () => undefined,
    }
  }

  #push(entry: LogEntry): void {
    this.entries.push({ ...entry, bytes: Uint8Array.from(entry.bytes) })
    for (const listener of this.#listeners)
      if (this.#random() < 0.9) setImmediate(() => listener(entry.number))
  }

  async #delay(): Promise<void> {
    if (this.#isInstant) return
    for (let turns = this.#random() * 4; turns > 0; turns--) await new Promise(setImmediate)
  }
}

async function* piecesOf(pieces: readonly Uint8Array[]): AsyncGenerator<Uint8Array, void, undefined> {
  yield* pieces
}
