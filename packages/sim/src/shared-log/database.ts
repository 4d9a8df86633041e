import { once } from 'node:events'
import { type Clock, sleep } from '@quorate/base'
import type { SeededRandom } from '@quorate/base/testing'
import type { LogEntry, SharedLog, StoredSnapshot } from '@quorate/store'
import type { VirtualTime } from '../machine/virtual-time.ts'

/**
 * The state of the path between a process and the database.
 *
 * - `lossy`: some requests, responses and notifications are lost.
 * - `slow`: a request takes most of its timeout.
 * - `deaf`: no notification arrives.
 * - `mute`: requests take effect, but no response arrives.
 * - `cut`: nothing arrives in either direction.
 */
export type Link = 'healthy' | 'lossy' | 'slow' | 'deaf' | 'mute' | 'cut'

/** The default of the PostgreSQL and etcd backends. */
const requestTimeoutMs = 3_000

/** A database that holds a shared log, and never fails itself. */
export class Database {
  readonly #time: VirtualTime
  readonly #random: SeededRandom
  readonly #listeners = new Set<(number: number) => void>()
  #entries: LogEntry[] = [{ number: 0, id: 0, bytes: new Uint8Array() }]
  #snapshot: { readonly at: StoredSnapshot['at']; readonly pieces: readonly Uint8Array[] } | undefined

  constructor(time: VirtualTime, random: SeededRandom) {
    this.#time = time
    this.#random = random
  }

  /** Takes the contents of `original`. With `followsIt`, later entries arrive too, as through replication, until it has one of its own. */
  copyFrom(original: Database, { followsIt }: { readonly followsIt: boolean }): void {
    this.#entries = [...original.#entries]
    this.#snapshot = original.#snapshot
    let last = this.#entries.at(-1)!
    const follow = (): void => {
      const entry = original.#entries.at(-1)!
      if (!this.#append(last, entry)) original.#listeners.delete(follow)
      last = entry
    }
    if (followsIt) original.#listeners.add(follow)
  }

  /** The log as the process with `clock` sees it. */
  connect(clock: Clock, link: () => Link): SharedLog {
    const request = <Result>(action: () => Result): Promise<Result> => this.#request(clock, link(), action)
    return {
      maxEntryBytes: 1_048_576,
      open: () => request(() => undefined),
      watch: async (onAppended, signal) => {
        const listener = (number: number): void => {
          if (!['deaf', 'mute'].includes(link()) && !this.#loses(link()))
            clock.setTimer(this.#delayMs(link()), () => onAppended(number))
        }
        this.#listeners.add(listener)
        await once(signal, 'abort')
        this.#listeners.delete(listener)
      },
      append: (after, { bytes, ...name }) => {
        const entry = { ...name, bytes: Uint8Array.from(bytes) }
        return request(() => this.#append(after, entry))
      },
      read: (number, count) => request(() => this.#read(number, count)),
      newestSnapshot: () =>
        request(() => this.#snapshot && { at: this.#snapshot.at, pieces: piecesOf(this.#snapshot.pieces) }),
      saveSnapshot: async (at, source) => {
        const pieces: Uint8Array[] = []
        for await (const piece of source) pieces.push(Uint8Array.from(piece))
        await request(() => {
          if (at.number > (this.#snapshot?.at.number ?? 0)) this.#snapshot = { at, pieces }
        })
      },
      deleteBefore: (number) =>
        request(() => void (this.#entries = this.#entries.filter((entry) => entry.number >= number))),
      close: () => Promise.resolve(),
    }
  }

  #append(after: StoredSnapshot['at'], entry: LogEntry): boolean {
    const last = this.#entries.at(-1)!
    if (last.number !== after.number || last.id !== after.id) return false
    this.#entries.push(entry)
    for (const listener of this.#listeners) listener(entry.number)
    return true
  }

  #read(number: number, count: number): LogEntry[] {
    const first = Math.max(0, number - this.#entries[0]!.number)
    const entries = this.#entries.slice(first, first + count)
    return entries[0]?.number === number
      ? entries.with(0, { ...entries[0], bytes: new Uint8Array() })
      : entries
  }

  /** A request that was sent takes effect even if its process has died since. */
  #request<Result>(clock: Clock, link: Link, action: () => Result): Promise<Result> {
    const { promise, resolve, reject } = Promise.withResolvers<Result>()
    const cancel = clock.setTimer(requestTimeoutMs, () => reject(new Error('the database does not respond')))
    if (link !== 'cut' && !this.#loses(link))
      this.#time.setTimer(this.#delayMs(link), () => {
        const result = action()
        if (link === 'mute' || this.#loses(link)) return
        void sleep(clock, this.#delayMs(link)).then(() => (cancel(), resolve(result)))
      })
    return promise
  }

  #loses(link: Link): boolean {
    return link === 'cut' || (link === 'lossy' && this.#random.chance(0.05))
  }

  #delayMs(link: Link): number {
    return link === 'slow' ? this.#random.between(300, 1_200) : this.#random.between(0.1, 2)
  }
}

async function* piecesOf(pieces: readonly Uint8Array[]): AsyncGenerator<Uint8Array, void, undefined> {
  yield* pieces
}
