import { encodeBatch, readBatchHeader } from '@quorate/kafka-protocol'
import t, { type Test } from 'tap'
import { openPartitionStorage } from '../../src/index.ts'
import { noTransactions, Transactions } from '../../src/records/partition/transactions.ts'
import { AbortIndex } from '../../src/records/replicas/abort-index.ts'
import { withIndexLogs } from '../../src/records/storage/index-logs.ts'

const template = readBatchHeader(encodeBatch([], { producerId: 1, isTransactional: true }))

async function onDisk(t: Test) {
  const opened = await openPartitionStorage({ path: t.testdirName })
  t.teardown(() => opened.close())
  const storage = withIndexLogs(opened)
  await storage.names()
  return { opened, storage, index: new AbortIndex(storage, 't-0') }
}

/** Transactions of one batch, `step` offsets apart, of which every second one aborts. */
function append(transactions: Transactions, from: number, count: number, step = 2): void {
  for (let number = 0; number < count; number++) {
    const offset = from + number * step
    transactions.begin(1, 0, offset, 0)
    transactions.end(1, offset + 1, number % 2 === 1)
  }
}

async function aborted(index: AbortIndex, transactions: Transactions, ...offsets: number[]) {
  const headers = offsets.map((baseOffset) => Object.assign({}, template, { baseOffset }))
  return Array.from((await index.find(transactions, headers, 0)).keys(), ({ baseOffset }) => baseOffset)
}

t.beforeEach((child) => void child.testdir())

t.test(
  '100,000 aborts leave less than a page for the checkpoint, and only committed ones move',
  async (t) => {
    const { index } = await onDisk(t)
    const transactions = new Transactions(noTransactions)
    append(transactions, 0, 200_000)
    await index.store(transactions, 0, 1_000)
    t.equal(transactions.aborts.length, 100_000 - 128)
    await index.store(transactions, 0, 400_000)
    t.equal(transactions.aborts.length, 100_000 % 128)
    t.same(
      await aborted(index, transactions, 0, 2, 200_000, 200_002, 399_996, 399_998),
      [0, 200_000, 399_996],
    )
  },
)

t.test('aborts may be further apart than a batch has offsets', async (t) => {
  const { index } = await onDisk(t)
  const transactions = new Transactions(noTransactions)
  append(transactions, 2 ** 33, 600, 2 ** 25)
  await index.store(transactions, 0, 2 ** 40)
  t.ok(transactions.aborts.length < 128)
  const offsets = [0, 1, 2, 300, 301].map((number) => 2 ** 33 + number * 2 ** 25)
  t.same(await aborted(index, transactions, ...offsets), [offsets[0], offsets[2], offsets[3]])
})

t.test('a long transaction is found after the pages of shorter ones', async (t) => {
  const { index } = await onDisk(t)
  const transactions = new Transactions(noTransactions)
  transactions.begin(2, 0, 0, 0)
  append(transactions, 1, 1_000)
  transactions.end(2, 2_001, false)
  await index.store(transactions, 0, 2_002)
  t.equal((await index.find(transactions, [{ ...template, producerId: 2 }], 0)).size, 1)
})

t.test('pages that no checkpoint refers to are replaced', async (t) => {
  const { storage, index } = await onDisk(t)
  const transactions = new Transactions(noTransactions)
  append(transactions, 0, 256)
  await index.store(transactions, 0, 512)
  const checkpoint = transactions.before(512)
  append(transactions, 512, 256)
  await index.store(transactions, 0, 1_024)
  await index.close()

  const reopened = new AbortIndex(storage, 't-0')
  t.equal(await reopened.open(checkpoint.indexedOffset - 1), false, 'no page ends there')
  await reopened.close()
  t.equal(await reopened.open(checkpoint.indexedOffset), true)
  const restored = new Transactions(checkpoint)
  append(restored, 514, 256)
  t.same(await aborted(reopened, restored, 0, 512, 514), [0, 514])
  await reopened.store(restored, 0, 1_026)
  t.same([restored.aborts, await aborted(reopened, restored, 0, 512, 514)], [[], [0, 514]])
})

t.test('an index does not follow its log to another name', async (t) => {
  const { opened, storage } = await onDisk(t)
  for (const name of ['t-0', 't-0.aborts']) await (await storage.open(name)).close()
  t.same(await storage.names(), ['t-0'])
  await storage.rename!('t-0', 't-0.damaged-1')
  t.same(await opened.names(), ['t-0.damaged-1'])
})
