import { readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { readBatchHeader } from '@quorate/kafka-protocol'
import t, { type Test } from 'tap'
import { openPartitionStorage, type PartitionStorage, salvagePartitionStorage } from '../../src/index.ts'
import { decodeCheckpoint, encodeCheckpoint } from '../../src/records/partition/checkpoint.ts'
import { readAll } from '../support/file-storage.ts'
import { ok, RecordCluster, textsOf } from '../support/record-cluster.ts'
import { fetchStable, readCommitted, TestProducer } from '../support/transactions.ts'

async function copy(from: PartitionStorage, to: PartitionStorage, key: string): Promise<void> {
  for (const name of (await from.names()).filter((one) => one.startsWith(key))) {
    if ((await to.names()).includes(name)) await to.delete(name)
    const [source, target] = [await from.open(name), await to.open(name)]
    if (source.startOffset > 0) await target.reset(source.startOffset, new Uint8Array())
    const { checkpoint } = source
    await target.write({ batches: await readAll(source), ...(checkpoint && { checkpoint }) })
    await Promise.all([source.close(), target.close()])
  }
}

interface Damage {
  /** The offsets of the batches that get a wrong bit. */
  readonly offsets?: readonly number[]
  /** The checkpoint is older than the transactions, as after a crash. */
  readonly isUncovered?: boolean
  readonly more?: (path: string, key: string) => void
}

/** Salvages the only replica from files, and reads it there and on a broker that has copied it. */
async function salvaged(t: Test, cluster: RecordCluster, { offsets = [], isUncovered, more }: Damage) {
  const [path, key, memory] = [t.testdir(), `${cluster.id.topicId}-0`, cluster.storages.get(11)!]
  await cluster.stop(11)
  const log = await memory.open(key)
  if (isUncovered) await log.write({ checkpoint: encodeCheckpoint(decodeCheckpoint(undefined)) })
  {
    await using files = await openPartitionStorage({ path })
    await copy(memory, files, key)
  }
  const file = join(path, key, '00000000000000000000.log')
  const bytes = readFileSync(file)
  for (const offset of offsets) {
    const { payload } = (await log.read(offset, 1))[0]!
    bytes[bytes.indexOf(payload) + payload.length - 3]! ^= 16
  }
  writeFileSync(file, bytes)
  more?.(path, key)
  const dryRun = await salvagePartitionStorage({ path, dryRun: true })
  const reports = await salvagePartitionStorage({ path })
  t.strictSame(reports, dryRun)
  {
    await using files = await openPartitionStorage({ path })
    await copy(files, memory, key)
  }
  await cluster.startBroker(11)
  await cluster.untilLeader(11)
  return {
    undecided: reports.find(({ name }) => name === key)!.undecidedTransactions,
    read: async (): Promise<string[]> => {
      const delivered = await readCommitted(cluster)
      await cluster.startBroker(12)
      const topics = [{ name: 't', partitions: [{ partitionIndex: 0, replicas: [12] }] }]
      await cluster.clock.settle(cluster.execute.alterPartitionReassignments({ topics }))
      await cluster.untilLeader(12)
      t.same(await readCommitted(cluster), delivered, 'a new replica delivers the same')
      t.equal(cluster.status()!.lastStableOffset, cluster.status()!.highWatermark)
      return delivered
    },
  }
}

/** Transactions of producer 7 with one record each, at the even offsets. */
async function transacted(t: Test, outcomes: readonly ('abort' | 'commit')[]) {
  const cluster = await RecordCluster.create(t, [11])
  const producer = new TestProducer(cluster, 7)
  for (const outcome of outcomes) await producer.transact(outcome, outcome)
  return { cluster, producer }
}

const outcomes = ['commit', 'abort', 'commit', 'commit'] as const
const committed = ['0:commit', '4:commit', '6:commit']

for (const offsets of [[1], [3], [7], [1, 3, 5]])
  t.test(`the checkpoint gives the outcomes of the lost markers ${offsets.join()}`, async (t) => {
    const { cluster } = await transacted(t, outcomes)
    const { undecided, read } = await salvaged(t, cluster, { offsets })
    t.same([undecided, await read()], [undefined, committed])
  })

for (const offset of [1, 3, 7])
  t.test(
    `without a checkpoint, the transaction of the lost marker ${offset} is named and set aside`,
    async (t) => {
      const { cluster } = await transacted(t, outcomes)
      const { undecided, read } = await salvaged(t, cluster, { offsets: [offset], isUncovered: true })
      t.same(undecided, [{ producerId: 7, from: offset - 1, to: offset }])
      const kept = await readAll(await cluster.storages.get(11)!.open(`${cluster.id.topicId}-0.kept-1`))
      t.same(textsOf(kept.map(({ payload }) => payload)), [`${offset - 1}:${outcomes[offset >> 1]}`])
      t.notOk(readBatchHeader(kept[0]!.payload).isTransactional)
      t.same(
        await read(),
        committed.filter((text) => !text.startsWith(`${offset - 1}:`)),
      )
    },
  )

for (const hasIndex of [true, false])
  t.test(`an old abort is ${hasIndex ? 'found in the index' : 'undecided without the index'}`, async (t) => {
    const { cluster } = await transacted(t, [...outcomes, ...Array<'abort'>(130).fill('abort')])
    const more = (path: string, key: string) => {
      const index = join(path, `${key}.aborts`)
      if (!hasIndex) for (const name of readdirSync(index)) writeFileSync(join(index, name), '')
    }
    const { undecided, read } = await salvaged(t, cluster, { offsets: [3], more })
    // The first fetch finds a damaged index, which is then rebuilt.
    await fetchStable(cluster, 0)
    await cluster.clock.advance(100)
    t.same([undecided, await read()], [hasIndex ? undefined : [{ producerId: 7, from: 2, to: 3 }], committed])
  })

t.test('a transaction that the checkpoint shows as open stays open across a gap', async (t) => {
  const { cluster, producer } = await transacted(t, [])
  ok(await producer.send(['open']))
  ok(await cluster.append(['plain']))
  const { undecided, read } = await salvaged(t, cluster, { offsets: [1] })
  t.same(await readCommitted(cluster), [])
  ok(await producer.end('commit'))
  t.same([undecided, await read()], [undefined, ['0:open']])
})

t.test(
  'a marker that is lost with the end of the journal does not leave its records to the next',
  async (t) => {
    const { cluster, producer } = await transacted(t, ['commit'])
    ok(await producer.send(['aborted']))
    const more = (path: string) => {
      rmSync(join(path, 'journal-0'))
      // Without the mark of a clean close, as after a crash.
      for (const name of ['catalog-0', 'catalog-1'])
        writeFileSync(join(path, name), readFileSync(join(path, name)).subarray(0, -1))
    }
    const { undecided, read } = await salvaged(t, cluster, { more })
    await producer.transact('commit', 'next')
    t.same([undecided, await read()], [[{ producerId: 7, from: 2, to: 3 }], ['0:commit', '3:next']])
  },
)
