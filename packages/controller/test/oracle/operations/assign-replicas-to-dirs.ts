import { Refusal } from '@quorate/store'
import { coded } from '../answers.ts'
import type { Partition } from '../../../src/state/partition.ts'
import type { Operation, World } from '../operation.ts'
import { somePartition } from './partitions.ts'
import { uuid } from './uuid.ts'

const migrating = uuid(0)
const unassigned = uuid(1)

interface Directory {
  readonly id: string
  readonly topics: readonly { readonly topicId: string; readonly partitions: readonly object[] }[]
}

/**
 * Kafka knows nothing of eligible leaders while it moves a replica to another directory, so it does not record a last leader
 * that it removes then; and if that ends a reassignment, it
 * changes the partition as it was once more.
 */
function forgets({ brokers }: World['image'], partition: Partition): boolean {
  const { leader, replicas, directories, eligibleLeaderReplicas } = partition
  const directory = directories[replicas.indexOf(leader)] ?? ''
  const isThere =
    [migrating, unassigned].includes(directory) || brokers.get(leader)?.logDirs.includes(directory) === true
  const isMoving = partition.addingReplicas.length + partition.removingReplicas.length > 0
  return !isThere || isMoving || eligibleLeaderReplicas.length > 0
}

export const assignReplicasToDirs: Operation = {
  weight: 2,
  request(world) {
    const { image, random } = world
    const partition = somePartition(world)
    if (partition === undefined || forgets(image, partition)) return undefined
    const brokerId = random.chance(0.05) ? 1 + random.upTo(6) : random.pick(partition.replicas)
    const broker = image.brokers.get(brokerId)
    const partitions = [{ partitionIndex: random.chance(0.02) ? 999 : partition.partitionId }]
    const topicId = random.chance(0.02) ? uuid(99) : partition.topicId
    return {
      brokerId,
      brokerEpoch: random.chance(0.03) ? -1 : (broker?.brokerEpoch ?? -1),
      directories: [
        {
          id: random.pick([uuid(99_000), migrating, ...(broker?.logDirs ?? [])]),
          topics: [{ topicId, partitions }],
        },
      ],
    }
  },
  ours(controller, request) {
    const answer = controller.run('assignReplicasToDirectories', request)
    if (answer instanceof Refusal) return { errorCode: answer.code, directories: [] }
    const { directories } = answer as { readonly directories: readonly Directory[] }
    return {
      errorCode: 'NONE',
      directories: directories.map(({ id, topics }) => ({
        id,
        topics: topics.map(({ topicId, partitions }) => ({ topicId, partitions: coded(partitions) })),
      })),
    }
  },
}
