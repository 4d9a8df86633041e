import { systemClock } from '@quorate/base'
import { type ControllerRecord, emptyImage, foldRecords } from '@quorate/controller'
import t from 'tap'
import { replicasOf } from '../../src/delta-applier/in-turns.ts'
import { localPartitionIn, localPartitionsIn } from '../../src/delta-applier/local-partitions.ts'

/** Broker 1 has only the first partition. */
function topic(topicId: string, length: number): ControllerRecord[] {
  const partitions = Array.from({ length }, (_, partitionId): ControllerRecord => {
    const leader = partitionId === 0 ? 1 : 2
    return {
      type: 'PartitionRecord',
      topicId,
      partitionId,
      replicas: [leader],
      isr: [leader],
      leader,
      leaderEpoch: 0,
      partitionEpoch: 0,
    }
  })
  return [{ type: 'TopicRecord', topicId, name: topicId }, ...partitions]
}

// A scan reads 50,000 partitions at a time.
const { image } = foldRecords(emptyImage(), [...topic('a', 2), ...topic('b', 50_000), ...topic('c', 2)])

t.test('a broker finds only its own partitions, and none before its first image', async (t) => {
  t.strictSame(
    [0, 1, 2].map((id) => localPartitionIn(image, 1, 'c', id)?.role),
    ['leader', undefined, undefined],
  )
  t.same([...localPartitionsIn(undefined, 1)], [])
})

t.test('each local partition of a large image is listed once', async (t) => {
  const [first, second, third, fourth] = localPartitionsIn(image, 1)
  t.same([first?.topicName, second?.topicName, third?.topicName, fourth], ['a', 'b', 'c', undefined])
})

t.test('other work runs during the scan of a large image', async (t) => {
  const seen: string[] = []
  systemClock.setTimer(0, () => void seen.push('other work'))
  for await (const replicas of replicasOf(1, image, {
    clock: systemClock,
    signal: new AbortController().signal,
  })) {
    seen.push(...replicas.map(({ topicId }) => topicId))
    if (seen.length > 4) break
  }
  t.same(seen, ['a', 'b', 'other work', 'c'])
})
