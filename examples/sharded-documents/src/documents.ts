import { existsSync } from 'node:fs'
import { join } from 'node:path'
import type { ShardReplica, ShardStorage } from '@quorate/shards'
import { Level } from 'level'
import { z } from 'zod'

/** Stores a document, or deletes it if `text` is null. */
export const change = z.object({ id: z.string().min(1).max(256), text: z.string().max(65_536).nullable() })
export type Change = z.infer<typeof change>
export const query = z.object({ id: z.string() })
export type Query = z.infer<typeof query>
export type Answer = string | undefined

type Batch = ReturnType<Level['batch']>

const below = (prefix: string): { gte: string; lt: string } => ({ gte: `${prefix}/`, lt: `${prefix}0` })

/**
 * The replicas of one server, in one LevelDB. A replica's documents belong to a _generation_, so a snapshot can fill a new one, and a
 * single write can switch to it.
 *
 *     replica/KEY -> generation      version/KEY -> version      unused/GENERATION      GENERATION/ID -> text
 */
export class Documents implements ShardStorage<Change, void, Query, Answer>, AsyncDisposable {
  readonly #database: Level
  readonly #failed = Promise.withResolvers<Error>()
  #failure: Error | undefined
  /** Resolves when the writes that have begun so far have ended. */
  #writes: Promise<void> = Promise.resolve()
  /** Resolves with the error of the first failed write. The storage then refuses every write until it is opened again. */
  readonly failed: Promise<Error> = this.#failed.promise

  private constructor(database: Level) {
    this.#database = database
  }

  static async open(path: string): Promise<Documents> {
    if (existsSync(join(path, 'CURRENT')))
      throw new Error(`${path} is from an earlier version of this example, whose format it cannot read`)
    // LevelDB maps each open file into memory.
    const documents = new Documents(new Level(join(path, 'documents'), { maxOpenFiles: 80 }))
    for (const generation of await documents.#namesBelow('unused')) await documents.#discard(generation)
    return documents
  }

  list(): Promise<string[]> {
    return this.#namesBelow('replica')
  }

  async open(key: string): Promise<ShardReplica<Change, void, Query, Answer>> {
    const database = this.#database
    const stored = await database.get(`replica/${key}`)
    let generation = stored ?? crypto.randomUUID()
    if (stored === undefined) await this.#write((batch) => batch.put(`replica/${key}`, generation))
    const binary = { valueEncoding: 'view' }
    const version = async (): Promise<Uint8Array | undefined> => {
      // A failed write can reappear at the next opening, so the version is unknown until then.
      this.#throwIfFailed()
      return database.get<string, Uint8Array>(`version/${key}`, binary)
    }
    return {
      version,
      query: ({ id }) => database.get(`${generation}/${id}`),
      apply: (changes, next) =>
        this.#write((batch) => {
          batch.put<string, Uint8Array>(`version/${key}`, next, binary)
          for (const { id, text } of changes) {
            if (text === null) batch.del(`${generation}/${id}`)
            else batch.put(`${generation}/${id}`, text)
          }
        }),
      snapshot: async () => ({ version: await version(), chunks: this.#pages(generation) }),
      install: async (next) => {
        const staged = crypto.randomUUID()
        await this.#write((batch) => batch.put(`unused/${staged}`, ''))
        return {
          write: (chunk) => {
            const page = JSON.parse(Buffer.from(chunk).toString()) as [string, string][]
            return this.#write((batch) => page.forEach(([id, text]) => batch.put(`${staged}/${id}`, text)))
          },
          commit: async () => {
            const former = generation
            await this.#write((batch) =>
              batch
                .put<string, Uint8Array>(`version/${key}`, next, binary)
                .put(`replica/${key}`, staged)
                .del(`unused/${staged}`)
                .put(`unused/${former}`, ''),
            )
            generation = staged
            await this.#discard(former)
          },
          // A commit that has failed may yet have switched.
          abort: async () => (await database.has(`unused/${staged}`)) && this.#discard(staged),
        }
      },
    }
  }

  async remove(key: string): Promise<void> {
    this.#throwIfFailed()
    const generation = await this.#database.get(`replica/${key}`)
    if (generation === undefined) return
    await this.#write((batch) =>
      batch.del(`replica/${key}`).del(`version/${key}`).put(`unused/${generation}`, ''),
    )
    await this.#discard(generation)
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.#database.close()
  }

  /** An iterator sees the database as it was when the iterator was created. */
  async *#pages(generation: string): AsyncGenerator<Uint8Array> {
    await using documents = this.#database.iterator({ ...below(generation), highWaterMarkBytes: 262_144 })
    for (let page = await documents.nextv(1_000); page.length > 0; page = await documents.nextv(1_000))
      yield Buffer.from(JSON.stringify(page.map(([key, text]) => [key.slice(generation.length + 1), text])))
  }

  async #namesBelow(prefix: string): Promise<string[]> {
    return (await this.#database.keys(below(prefix)).all()).map((key) => key.slice(prefix.length + 1))
  }

  /** Deletes in pages, because the writes of other replicas wait for each write. */
  async #discard(generation: string): Promise<void> {
    await using keys = this.#database.keys(below(generation))
    for (let page = await keys.nextv(1_000); page.length > 0; page = await keys.nextv(1_000))
      await this.#write((batch) => page.forEach((key) => batch.del(key)), { sync: false })
    await this.#write((batch) => batch.del(`unused/${generation}`), { sync: false })
  }

  /** Every write must come here. After a failed one, LevelDB acknowledges later writes, and loses them at its next opening. */
  async #write(fill: (batch: Batch) => void, options = { sync: true }): Promise<void> {
    this.#throwIfFailed()
    await using batch = this.#database.batch()
    fill(batch)
    const write = batch
      .write(options)
      .catch((error: Error) => this.#failed.resolve((this.#failure ??= error)))
    this.#writes = this.#writes.then(() => write)
    await write
    // Writes run on several threads, so one that has not reported yet may have failed before this one.
    await this.#writes
    this.#throwIfFailed()
  }

  #throwIfFailed(): void {
    if (this.#failure !== undefined) throw this.#failure
  }
}
