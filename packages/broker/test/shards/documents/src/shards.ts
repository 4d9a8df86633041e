import { setTimeout as sleep } from 'node:timers/promises'
import type { DeltaPublisher, LocalChanges, ShardFollower, ShardWrite } from '@quorate/broker'
import type { Store } from '@quorate/store'
import type { Change, Document, Documents } from './documents.ts'
import type { Metadata } from './metadata.ts'
import { replicate, shardOf } from './peers.ts'

/** Writes, copies and deletes the local shards. The shard server decides when. */
export class Shards implements DeltaPublisher<Metadata> {
  readonly name = 'shards'
  readonly #store: Store<Metadata>
  readonly #documents: Documents
  /** The ids that were written during each running copy. */
  readonly #copies = new Set<{ readonly shard: string; readonly written: Set<string> }>()

  constructor(store: Store<Metadata>, documents: Documents) {
    this.#store = store
    this.#documents = documents
  }

  async publish({ reset, deletes, leaders, followers }: LocalChanges<Metadata>): Promise<void> {
    const assigned = new Set([...leaders, ...followers].map(shardOf))
    // After a start, the disk may have shards that moved away while this server was down.
    for await (const shard of reset ? this.#documents.shards() : deletes.map(shardOf))
      if (!assigned.has(shard)) await this.#documents.delete(shard)
  }

  put(shard: string, document: Document): ShardWrite<void> {
    const change = { documents: [document], version: crypto.randomUUID() }
    return {
      apply: async () => {
        await this.#documents.change(shard, change)
        for (const copy of this.#copies) if (copy.shard === shard) copy.written.add(document.id)
      },
      send: (follower) => replicate(this.#store.image, follower, change),
    }
  }

  /**
   * Each page replaces its range of ids in one step. The follower therefore never has less than it had acknowledged, and it
   * loses the documents that only an earlier leader's interrupted write gave it.
   */
  async copy(follower: ShardFollower, pauseWrites: () => Promise<void>): Promise<void> {
    const shard = shardOf(follower)
    const send = (change?: Change): Promise<string> => replicate(this.#store.image, follower, change)
    const copy = { shard, written: new Set<string>() }
    this.#copies.add(copy)
    try {
      // After most elections, the replicas are equal already.
      if ((await send()) !== (await this.#documents.version(shard))) {
        console.log(`copying ${shard} to ${follower.brokerId}`)
        for (let after: string | undefined = ''; after !== undefined;) {
          const documents: Document[] = await this.#documents.page(shard, after)
          await send({ documents, after })
          await sleep(this.#store.image.indexes.get(follower.topicName)?.copyPauseMs)
          after = documents.at(-1)?.id
        }
      }
      await pauseWrites()
      const written = await Promise.all(Array.from(copy.written, (id) => this.#documents.get(shard, id)))
      await send({
        documents: written.flatMap((one) => one ?? []),
        version: await this.#documents.version(shard),
      })
    } finally {
      this.#copies.delete(copy)
    }
  }
}
