import type { Batch, StateMachine } from '@quorate/raft'
import { Level } from 'level'
import { changesOf, commandsIn, type Entries, type Entry } from './commands.ts'
import { entriesIn, lineOf } from './snapshot-lines.ts'

/** The database has two halves. One has the entries, and `load` fills the other. */
type Half = 'a' | 'b'

/** The record that says which half is in use, and what it has applied. */
interface Head {
  readonly half: Half
  /** Absent between `load` and the next `apply`. A start then loads the snapshot again. */
  readonly point?: string | undefined
}

/** Options of a {@link LevelMap}. */
export interface LevelMapOptions {
  readonly path: string
  /** `RaftNode.resumePoint` of the node that it belongs to. */
  readonly resumePoint: () => string | undefined
  /** Is told where the state comes from. */
  readonly report: (line: string) => void
}

const durably = { sync: true }
const keysOf = (half: Half) => ({ gte: `${half}/`, lt: `${half}0` })

/** The state machine on disk. Its entries need not fit in memory, and a start continues where the last run ended. */
export class LevelMap implements StateMachine, Entries {
  readonly awaitsApply = true
  readonly #options: LevelMapOptions
  readonly #database: Level<string, unknown>
  #half: Half = 'a'

  constructor(options: LevelMapOptions) {
    this.#options = options
    this.#database = new Level(options.path, { valueEncoding: 'json' })
  }

  async get(key: string): Promise<Entry | undefined> {
    return (await this.#database.get(`${this.#half}/${key}`)) as Entry | undefined
  }

  async resume(isUsable: (point: string) => Promise<boolean>): Promise<string | undefined> {
    const { half = 'a', point } = ((await this.#database.get('head')) ?? {}) as Partial<Head>
    this.#half = half
    if (point !== undefined && (await isUsable(point))) {
      this.#options.report('resuming the state on disk')
      return point
    }
    await this.#replace([])
    return undefined
  }

  /** One atomic write has the changes and the point, so no crash makes a batch count twice or not at all. */
  // oxlint-disable-next-line typescript/no-misused-promises -- `awaitsApply` allows it.
  async apply(batches: readonly Batch[]): Promise<void> {
    const changes = new Map<string, Entry | undefined>()
    for (const [command, offset] of commandsIn(batches)) {
      const current = changes.has(command.key) ? changes.get(command.key) : await this.get(command.key)
      for (const [key, entry] of changesOf(command, offset, current)) changes.set(key, entry)
    }
    const head: Head = { half: this.#half, point: this.#options.resumePoint() }
    const write = this.#database.batch().put('head', head)
    for (const [key, entry] of changes) {
      if (entry === undefined) write.del(`${head.half}/${key}`)
      else write.put(`${head.half}/${key}`, entry)
    }
    await write.write(durably)
  }

  leadership(): void {}

  /** An iterator of LevelDB sees the state at its creation, which precedes the first `await`. */
  async *snapshot(): AsyncIterable<Uint8Array> {
    for await (const [key, entry] of this.#database.iterator(keysOf(this.#half)))
      yield lineOf([key.slice(2), entry as Entry])
  }

  load(contents: AsyncIterable<Uint8Array>): Promise<void> {
    this.#options.report('loading a snapshot')
    return this.#replace(entriesIn(contents))
  }

  close(): Promise<void> {
    return this.#database.close()
  }

  /** The old entries stay in use until the new ones are complete. */
  async #replace(entries: AsyncIterable<[string, Entry][]> | []): Promise<void> {
    const old = this.#half
    const head: Head = { half: old === 'a' ? 'b' : 'a' }
    await this.#database.clear(keysOf(head.half))
    for await (const some of entries) {
      const write = this.#database.batch()
      for (const [key, entry] of some) write.put(`${head.half}/${key}`, entry)
      await write.write(durably)
    }
    await this.#database.put('head', head, durably)
    this.#half = head.half
    await this.#database.clear(keysOf(old))
  }
}
