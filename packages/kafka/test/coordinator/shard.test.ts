import { silentLogger, systemClock as clock } from '@quorate/base'
import { afterOthers } from '@quorate/base/internal'
import type { AppendRequest, Fetched, PartitionFailure } from '@quorate/broker'
import { readBatchHeader, stampBatch } from '@quorate/kafka-protocol'
import t, { type Test } from 'tap'
import { CoordinatorLog, type CoordinatorReplicas } from '../../src/coordinator/coordinator-log.ts'
import { groupKind } from '../../src/coordinator/group-coordinator.ts'
import { Shard } from '../../src/coordinator/shard.ts'
import { kafkaSettings } from '../../src/settings.ts'

/** A partition whose appends the test commits or fails by hand. */
class ManualPartition {
  readonly batches: Uint8Array[] = []
  readonly appends: ((failure?: PartitionFailure) => void)[] = []
  highWatermark = 0
  logEndOffset = 0

  readonly replicas = {
    status: () => undefined,
    append: ({ batch }: AppendRequest) => {
      stampBatch(batch, this.logEndOffset, 0)
      this.batches.push(batch)
      this.logEndOffset += readBatchHeader(batch).recordCount
      return new Promise((resolve) => this.appends.push((failure) => resolve(failure ?? {})))
    },
    fetch: async ({ partitions }: Parameters<CoordinatorReplicas['fetch']>[0]): Promise<Fetched[]> => {
      const { highWatermark, logEndOffset } = this
      const batches = this.batches.filter((batch) => {
        const { baseOffset } = readBatchHeader(batch)
        return baseOffset >= partitions[0]!.fetchOffset && baseOffset < highWatermark
      })
      return [{ batches, highWatermark, lastStableOffset: highWatermark, logEndOffset, logStartOffset: 0 }]
    },
  } as unknown as CoordinatorReplicas

  /** Completes the oldest append. */
  async settle(failure?: PartitionFailure): Promise<void> {
    while (this.appends.length === 0) await afterOthers()
    if (failure === undefined) this.highWatermark = this.logEndOffset
    this.appends.shift()!(failure)
    await afterOthers()
  }

  open(t: Test, limit: { readonly maxBatchBytes?: number } = {}) {
    const log = new CoordinatorLog(this.replicas, { topicId: 'id', partitionId: 0 }, clock)
    const shard = new Shard(groupKind, log, false, {
      settings: { ...kafkaSettings.parse({}), ...limit },
      clock,
      random: () => 0,
      logger: silentLogger,
    })
    t.teardown(() => shard.close())
    return shard
  }
}

async function loaded(shard: ReturnType<ManualPartition['open']>) {
  while (shard.active === undefined) await afterOthers()
  const groups = shard.active
  const entry = { topic: 't', topicId: 'A'.repeat(22), partition: 0, leaderEpoch: -1, metadata: '' }
  const outsider = { groupId: 'g', memberId: '', groupInstanceId: null, generationId: -1 }
  return {
    commit: (offset: number) => groups.submit('commit', { ...outsider, offsets: [{ ...entry, offset }] }),
    fetch: () => groups.submit('fetchOffsets', { groupId: 'g' }),
  }
}

t.test(
  'responses wait until the records before them are committed, and queued commits share a batch',
  async (t) => {
    const partition = new ManualPartition()
    const { commit, fetch } = await loaded(partition.open(t))
    const done: string[] = []
    void commit(1).then(() => done.push('commit 1'))
    void fetch().then(() => done.push('fetch'))
    for (const offset of [2, 3]) void commit(offset).then(() => done.push(`commit ${offset}`))
    await afterOthers()
    t.same([done, partition.batches.length], [[], 1])
    await partition.settle()
    t.same(done, ['commit 1', 'fetch'])
    await partition.settle()
    t.same([done.length, partition.batches.length], [4, 2])
  },
)

t.test('after a failed write, nothing is served until the log has shown what became of it', async (t) => {
  const partition = new ManualPartition()
  const shard = partition.open(t)
  const before = await loaded(shard)
  const responses = Promise.all([before.commit(1), before.commit(2), before.fetch()])
  await partition.settle({ error: 'REQUEST_TIMED_OUT', message: 'slow' })
  t.match(
    await responses,
    Array.from({ length: 3 }, () => ({ error: 'NOT_COORDINATOR' })),
  )
  t.equal(shard.active, undefined)
  await partition.settle()
  t.match(
    await (await loaded(shard)).fetch(),
    [{ offset: 1 }],
    'the first commit reached the log, and the second was never written',
  )
})

t.test('a new coordinator waits until the records of its predecessor are committed', async (t) => {
  const partition = new ManualPartition()
  const previous = partition.open(t)
  const commit = (await loaded(previous)).commit(1)
  previous.close()
  t.match(await commit, { error: 'NOT_COORDINATOR' })
  const shard = partition.open(t)
  await afterOthers()
  t.equal(shard.active, undefined)
  partition.highWatermark = partition.logEndOffset
  t.match(await (await loaded(shard)).fetch(), [{ offset: 1 }])
})

t.test('the records of a large commit go into batches that the brokers can replicate', async (t) => {
  const maxBatchBytes = 245_760
  const partition = new ManualPartition()
  const shard = partition.open(t, { maxBatchBytes })
  await loaded(shard)
  const entry = {
    topic: 't',
    topicId: 'A'.repeat(22),
    offset: 1,
    leaderEpoch: -1,
    metadata: 'x'.repeat(1_000),
  }
  const offsets = Array.from({ length: 600 }, (_, index) => ({ ...entry, partition: index }))
  void shard.active!.submit('commit', {
    groupId: 'g',
    memberId: '',
    groupInstanceId: null,
    generationId: -1,
    offsets,
  })
  while (partition.appends.length > 0) await partition.settle()
  t.equal(partition.logEndOffset, 600)
  t.ok(partition.batches.every(({ length }) => length <= maxBatchBytes))
})
