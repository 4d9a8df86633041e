import type { DiskLabel } from '@quorate/broker'
import { Level } from 'level'
import { z } from 'zod'

const Document = z.object({ id: z.string(), text: z.string() })
export type Document = z.infer<typeof Document>

/** An atomic change of one shard. */
export const Change = z.object({
  documents: z.array(Document),
  /** The documents replace all whose ids follow `after`, up to the last of them, or to the end if there are none. */
  after: z.string().optional(),
  /** Names the shard's new contents: replicas with the same version are equal. One that is being copied has none. */
  version: z.string().optional(),
})
export type Change = z.infer<typeof Change>

const rangeOf = (shard: string): { gt: string; lt: string } => ({ gt: `${shard}/`, lt: `${shard}0` })

/** The documents of all local shards. A change resolves when it is on disk. */
export class Documents implements AsyncDisposable {
  readonly #database: Level
  readonly #documents

  constructor(path: string) {
    this.#database = new Level(path)
    this.#documents = this.#database.sublevel<string, Document>('documents', { valueEncoding: 'json' })
  }

  /** The label is in the database, so that it is lost together with the documents. */
  async readLabel(brokerId: number): Promise<DiskLabel | undefined> {
    const [label, directoryId, origin] = await this.#database.getMany(['label', 'directory id', 'origin'])
    if (label !== undefined) return JSON.parse(label) as DiskLabel
    if (directoryId === undefined || origin === undefined) return undefined
    // A disk of release 0.10.
    const [clusterId = '', restoredAt] = origin.split('@')
    await this.writeLabel({ directoryId, brokerId, clusterId, restoredAt: Number(restoredAt) })
    return this.readLabel(brokerId)
  }

  writeLabel(label: DiskLabel): Promise<void> {
    return this.#database.put('label', JSON.stringify(label), { sync: true })
  }

  get(shard: string, id: string): Promise<Document | undefined> {
    return this.#documents.get(`${shard}/${id}`)
  }

  version(shard: string): Promise<string | undefined> {
    return this.#database.get(`version/${shard}`)
  }

  /** The next documents, by id. */
  page(shard: string, after: string): Promise<Document[]> {
    return this.#documents.values({ ...rangeOf(shard), gt: `${shard}/${after}`, limit: 20 }).all()
  }

  async change(shard: string, { documents, after, version }: Change): Promise<void> {
    const sublevel = this.#documents
    const lt = documents.length > 0 ? `${shard}/${documents.at(-1)!.id}` : rangeOf(shard).lt
    const replaced = after === undefined ? [] : await sublevel.keys({ gt: `${shard}/${after}`, lt }).all()
    const batch = this.#database.batch().del(`version/${shard}`)
    for (const key of replaced) batch.del(key, { sublevel })
    for (const document of documents) batch.put(`${shard}/${document.id}`, document, { sublevel })
    if (version !== undefined) batch.put(`version/${shard}`, version)
    await batch.write({ sync: true })
  }

  async *shards(): AsyncGenerator<string> {
    const keys = this.#documents.keys()
    for await (const key of keys) {
      const shard = key.slice(0, key.indexOf('/'))
      yield shard
      keys.seek(rangeOf(shard).lt)
    }
  }

  async delete(shard: string): Promise<void> {
    await this.change(shard, { documents: [] })
    await this.#documents.clear(rangeOf(shard))
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.#database.close()
  }
}
