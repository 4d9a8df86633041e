import { afterOthers } from '@quorate/base/internal'
import { isUnwritten } from '@quorate/controller/internal'
import type { ControllerChannel } from '../../controller-channel.ts'
import type { PartitionName } from '../../delta-applier/local-partitions.ts'
import { isUnknownCommand } from '../../older-controller.ts'
import { inRequests, maxPartitionsInRequest } from '../../requests.ts'

/** Tells the controller of the first write to each shard, before it is applied. The shards of one event-loop tick share a request. */
export class FirstWrites {
  readonly #store: Pick<ControllerChannel, 'execute' | 'image'>
  #next: { readonly shards: PartitionName[]; readonly recorded: Promise<void> } | undefined

  constructor(store: Pick<ControllerChannel, 'execute' | 'image'>) {
    this.#store = store
  }

  /** Whether the controller may still take a shard for unwritten. */
  isDue(shard: PartitionName): boolean {
    return isUnwritten(this.#store.image, shard)
  }

  /** Resolves once that is committed. @throws the error of the request */
  announce({ topicId, partitionId }: PartitionName): Promise<void> {
    if (this.#next === undefined || this.#next.shards.length === maxPartitionsInRequest) {
      const shards: PartitionName[] = []
      this.#next = { shards, recorded: this.#send(shards) }
    }
    this.#next.shards.push({ topicId, partitionId })
    return this.#next.recorded
  }

  async #send(shards: PartitionName[]): Promise<void> {
    await afterOthers()
    if (this.#next?.shards === shards) this.#next = undefined
    await markWritten(this.#store, shards)
  }
}

/** Has the controller remove the marks of unwritten shards. @throws the error of a request */
export async function markWritten(
  store: Pick<ControllerChannel, 'execute'>,
  shards: readonly PartitionName[],
): Promise<void> {
  try {
    for (const some of inRequests(shards)) await store.execute.useShards?.({ shards: some })
  } catch (error) {
    // That controller protects no shard. The next leader epoch removes the mark.
    if (!isUnknownCommand(error)) throw error
  }
}
