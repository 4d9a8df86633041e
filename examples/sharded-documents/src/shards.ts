import type { DeltaPublisher, LocalChanges } from '@quorate/broker'
import type { Store } from '@quorate/store'
import type { Documents } from './documents.ts'
import { Leader } from './leader.ts'
import type { Metadata } from './metadata.ts'
import { shardOf } from './peers.ts'

/** Keeps the local shards and their roles as the metadata says. Every step can be repeated. */
export class Shards implements DeltaPublisher<Metadata> {
  readonly name = 'shards'
  readonly led = new Map<string, Leader>()
  /** The leader epoch of each followed shard. */
  readonly followed = new Map<string, number>()
  readonly #store: Store<Metadata>
  readonly #documents: Documents

  constructor(store: Store<Metadata>, documents: Documents) {
    this.#store = store
    this.#documents = documents
  }

  async publish({
    image,
    reset,
    deletes,
    leaders,
    followers,
    isrChanges,
  }: LocalChanges<Metadata>): Promise<void> {
    // Other or older metadata would have this server delete shards that exist nowhere else.
    const origin = `${image.clusterId}@${this.#store.restoredAt}`
    if ((await this.#documents.pinned('origin', origin)) !== origin)
      throw new Error('this disk belongs to another cluster, or the metadata has been restored')

    for (const shard of [...deletes, ...followers].map(shardOf)) this.#leave(shard)
    for (const partition of followers) this.followed.set(shardOf(partition), partition.leaderEpoch)
    for (const partition of leaders) {
      const shard = shardOf(partition)
      // A repeated call must not forget the leader's promises.
      if (this.led.get(shard)?.epoch === partition.leaderEpoch) continue
      this.#leave(shard)
      this.led.set(shard, new Leader(this.#store, this.#documents, partition))
    }
    for (const partition of [...leaders, ...isrChanges]) this.led.get(shardOf(partition))?.update(partition)

    // After a start, the disk may have shards that moved away while this server was down.
    for await (const shard of reset ? this.#documents.shards() : deletes.map(shardOf))
      if (!this.led.has(shard) && !this.followed.has(shard)) await this.#documents.delete(shard)
  }

  #leave(shard: string): void {
    this.led.get(shard)?.resign()
    this.led.delete(shard)
    this.followed.delete(shard)
  }
}
