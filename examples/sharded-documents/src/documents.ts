import { Level } from 'level'
import { z } from 'zod'

/** The higher leader epoch wins, and then the higher revision. Writes and copies can therefore arrive in any order. */
export const Document = z.object({ id: z.string(), text: z.string(), epoch: z.int(), revision: z.int() })
export type Document = z.infer<typeof Document>

const rangeOf = (shard: string): { gt: string; lt: string } => ({ gt: `${shard}/`, lt: `${shard}0` })

/** The documents of all local shards. Changes run in call order, and a write resolves when it is on disk. */
export class Documents implements AsyncDisposable {
  readonly #database: Level
  readonly #documents
  #last: Promise<unknown> = Promise.resolve()

  constructor(path: string) {
    this.#database = new Level(path)
    this.#documents = this.#database.sublevel<string, Document>('documents', { valueEncoding: 'json' })
  }

  /** Returns the value that this disk has under `name`. An empty disk stores `first`. */
  async pinned(name: string, first: string): Promise<string> {
    const stored = await this.#database.get(name)
    if (stored === undefined) await this.#database.put(name, first, { sync: true })
    return stored ?? first
  }

  get(shard: string, id: string): Promise<Document | undefined> {
    return this.#documents.get(`${shard}/${id}`)
  }

  /** Stores the next revision of a document. */
  put(shard: string, draft: Omit<Document, 'revision'>): Promise<Document> {
    return this.#inOrder(async () => {
      const document = { ...draft, revision: ((await this.get(shard, draft.id))?.revision ?? 0) + 1 }
      await this.#store(shard, [document])
      return document
    })
  }

  /** Stores those documents that are newer than the local ones. */
  merge(shard: string, documents: readonly Document[]): Promise<void> {
    return this.#inOrder(async () => {
      const local = await this.#documents.getMany(documents.map(({ id }) => `${shard}/${id}`))
      const isNewer = ({ epoch, revision }: Document, index: number): boolean =>
        local[index] === undefined || (epoch - local[index].epoch || revision - local[index].revision) > 0
      await this.#store(shard, documents.filter(isNewer))
    })
  }

  /** A snapshot with every write that began before the call. */
  async *batches(shard: string): AsyncGenerator<Document[]> {
    await using iterator = await this.#inOrder(async () => this.#documents.values(rangeOf(shard)))
    for (let batch = await iterator.nextv(20); batch.length > 0; batch = await iterator.nextv(20)) yield batch
  }

  async *shards(): AsyncGenerator<string> {
    const keys = this.#documents.keys()
    for await (const key of keys) {
      const shard = key.slice(0, key.indexOf('/'))
      yield shard
      keys.seek(rangeOf(shard).lt)
    }
  }

  delete(shard: string): Promise<void> {
    return this.#inOrder(() => this.#documents.clear(rangeOf(shard)))
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.#inOrder(() => this.#database.close())
  }

  #store(shard: string, documents: readonly Document[]): Promise<void> {
    const batch = this.#database.batch()
    for (const one of documents) batch.put(`${shard}/${one.id}`, one, { sublevel: this.#documents })
    return batch.write({ sync: true })
  }

  #inOrder<Result>(change: () => Promise<Result>): Promise<Result> {
    const result = this.#last.then(change)
    this.#last = Promise.allSettled([result])
    return result
  }
}
