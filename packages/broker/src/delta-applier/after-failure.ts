import { inTurns, type Turns } from './in-turns.ts'
import { isReplica, type LocalPartition, localPartition, partitionKey } from './local-partitions.ts'
import type { AssignedPartition, ConfigChange, LocalChanges } from './publisher.ts'

interface Mention {
  readonly partition: LocalPartition
  /** The publisher may lack the replica. */
  readonly isNew: boolean
  /** The publisher may have another leader or leader epoch. */
  readonly needsRole: boolean
}

/**
 * Extends a publisher's next changes by all that its failed call has named, in the state that the new image gives it. The call may
 * have done any part of its work, and a change that was undone since is not in the difference from the last accepted image.
 *
 * The result names all that `failed` does, so it can stand for both if it fails too.
 */
export async function afterFailure(
  brokerId: number,
  failed: LocalChanges,
  next: LocalChanges,
  turns: Turns,
): Promise<LocalChanges> {
  const { image } = next
  const mentions = new Map<string, Mention>()
  const mention = (partition: LocalPartition, isNew: boolean, needsRole: boolean): void => {
    const key = partitionKey(partition.topicId, partition.partitionId)
    const known = mentions.get(key)
    mentions.set(key, {
      partition: known?.partition ?? partition,
      isNew: isNew || known?.isNew === true,
      needsRole: needsRole || known?.needsRole === true,
    })
  }
  const configs = new Map<string, ConfigChange>()
  const mentionConfig = (config: ConfigChange): void => {
    const key = [config.resourceType, config.resourceName, config.name] as const
    configs.set(JSON.stringify(key), { ...config, value: image.configs.get(key)?.value })
  }
  for (const changes of [next, failed]) {
    await inTurns(changes.deletes, (partition) => mention(partition, true, true), turns)
    for (const list of [changes.leaders, changes.followers, changes.isrChanges])
      await inTurns(
        list,
        ({ isNew, ...partition }) => mention(partition, isNew, list !== changes.isrChanges),
        turns,
      )
    await inTurns(changes.configs, mentionConfig, turns)
  }

  const deletes: LocalPartition[] = []
  const leaders: AssignedPartition[] = []
  const followers: AssignedPartition[] = []
  const isrChanges: AssignedPartition[] = []
  const classify = ({ partition, isNew, needsRole }: Mention): void => {
    const current = image.partitions.get([partition.topicId, partition.partitionId])
    if (!isReplica(brokerId, current)) return void deletes.push(partition)
    const ofRole = current.leader === brokerId ? leaders : followers
    const list = needsRole ? ofRole : isrChanges
    list.push(Object.assign(localPartition(brokerId, current, image), { isNew }))
  }
  await inTurns(mentions.values(), classify, turns)
  return { ...next, deletes, leaders, followers, isrChanges, configs: [...configs.values()] }
}
