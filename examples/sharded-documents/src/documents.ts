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

const durably = { sync: true }
const below = (prefix: string): { gte: string; lt: string } => ({ gte: `${prefix}/`, lt: `${prefix}0` })

/**
 * The replicas of one server, in one LevelDB. A replica's documents belong to a _generation_, so a snapshot can fill a new one, and a
 * single write can switch to it.
 *
 *     replica/KEY -> generation      version/KEY -> version      unused/GENERATION      GENERATION/ID -> text
 */
export class Documents implements ShardStorage<Change, void, Query, Answer>, AsyncDisposable {
  readonly #database: Level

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
    if (stored === undefined) await database.put(`replica/${key}`, generation, durably)
    const binary = { valueEncoding: 'view' }
    const version = (): Promise<Uint8Array | undefined> =>
      database.get<string, Uint8Array>(`version/${key}`, binary)
    return {
      version,
      query: ({ id }) => database.get(`${generation}/${id}`),
      apply(changes, next) {
        const batch = database.batch().put<string, Uint8Array>(`version/${key}`, next, binary)
        for (const { id, text } of changes) {
          if (text === null) batch.del(`${generation}/${id}`)
          else batch.put(`${generation}/${id}`, text)
        }
        return batch.write(durably)
      },
      snapshot: async () => ({ version: await version(), chunks: this.#pages(generation) }),
      install: async (next) => {
        const staged = crypto.randomUUID()
        await database.put(`unused/${staged}`, '', durably)
        return {
          write(chunk) {
            const page = JSON.parse(Buffer.from(chunk).toString()) as [string, string][]
            return database.batch(
              page.map(([id, value]) => ({ type: 'put', key: `${staged}/${id}`, value })),
              durably,
            )
          },
          commit: async () => {
            const former = generation
            const batch = database.batch().put<string, Uint8Array>(`version/${key}`, next, binary)
            await batch
              .put(`replica/${key}`, staged)
              .del(`unused/${staged}`)
              .put(`unused/${former}`, '')
              .write(durably)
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
    const generation = await this.#database.get(`replica/${key}`)
    if (generation === undefined) return
    await this.#database
      .batch()
      .del(`replica/${key}`)
      .del(`version/${key}`)
      .put(`unused/${generation}`, '')
      .write(durably)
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

  async #discard(generation: string): Promise<void> {
    await this.#database.clear(below(generation))
    await this.#database.del(`unused/${generation}`)
  }
}
