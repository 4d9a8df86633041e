// Own process: it replaces functions of built-in modules.
import fs, { open, readdir } from 'node:fs/promises'
import { syncBuiltinESMExports } from 'node:module'
import { join } from 'node:path'
import { eventually } from '@quorate/testkit'
import t from 'tap'
import { brokers, openCluster } from './node-cluster.ts'

const patience = { timeoutMs: 30_000 }

t.test('a broker follows the metadata while its disk is too full for records', async (t) => {
  await using cluster = await openCluster(t, [1])
  await cluster.start(1, ...brokers)
  await cluster.admin(
    'topics',
    'create',
    'orders',
    '--replication-factor',
    '2',
    '--config',
    'min.insync.replicas=1',
  )
  await cluster.send('orders', 'a')
  const { leader } = await cluster.partition('orders')
  const { statfs } = fs
  const measureWith = (measure: unknown): void => {
    Object.assign(fs, { statfs: measure })
    syncBuiltinESMExports()
  }
  t.teardown(() => measureWith(statfs))
  let metadataMeasurements = 0
  measureWith(async (path: string) => {
    const stats = await statfs(path)
    if (path.startsWith(join(cluster.data(leader), 'metadata'))) metadataMeasurements++
    return path.startsWith(cluster.data(leader))
      ? Object.assign(stats, { bsize: 2 ** 20, frsize: 2 ** 20, bavail: 50 })
      : stats
  })
  await eventually(
    'the leader changes',
    async () => (await cluster.partition('orders')).leader !== leader,
    patience,
  )
  await cluster.send('orders', 'b')
  const changeMetadata = (): Promise<string> =>
    cluster.admin('configs', 'set', 'topic', 'orders', `retention.bytes=${Date.now()}`)
  await eventually(
    'the metadata log is written after it has measured the disk',
    async () => (await changeMetadata()) && metadataMeasurements > 1,
    patience,
  )
  // A write that succeeds clears the state until the next measurement.
  await eventually(
    'the broker is unfenced, and reports its full disk',
    async () => /2 of 2 unfenced.*full disks +1/s.test(await cluster.admin('describe')),
    patience,
  )
  measureWith(statfs)
  await cluster.inSync('orders')
  t.same(await cluster.read('orders', 2), ['a', 'b'])
})

t.test('a damaged file is copied again, and the last copy returns after quorate salvage', async (t) => {
  await using cluster = await openCluster(t, [1])
  await cluster.start(1, ...brokers)
  await cluster.admin('topics', 'create', 'pair', '--replication-factor', '2')
  await cluster.admin('topics', 'create', 'single', '--replication-factor', '1')
  for (const topic of ['pair', 'single']) for (const value of ['a', 'b']) await cluster.send(topic, value)
  const { leader: id } = await cluster.partition('single')
  const other = brokers.find((broker) => broker !== id)!
  const partitions = join(cluster.data(id), 'partitions')
  await cluster.stop(other, id)
  for (const topic of ['pair', 'single']) {
    const { topicId } = await cluster.partition(topic)
    await using file = await open(join(partitions, `${topicId}-0`, `${'0'.repeat(20)}.log`), 'r+')
    await file.write('damage', 30)
  }
  await cluster.start(id)
  await cluster.start(other)
  await cluster.inSync('pair')
  t.same(await cluster.read('pair', 2), ['a', 'b'])
  await eventually(
    'the last copy is offline',
    async () => (await cluster.partition('single')).leader === -1 || void (await cluster.read('single', 0)),
    patience,
  )
  t.match(await cluster.admin('describe', 'partitions', 'single'), `${id} (damaged)`)
  await cluster.inSync('pair')
  const isCopy = (name: string): boolean => name.includes('.damaged')
  await eventually(
    'the damaged copy is deleted',
    async () => !(await readdir(partitions)).some(isCopy),
    patience,
  )

  await cluster.stop(id)
  t.match(await cluster.must('salvage', '--config', cluster.config(id)), 'salvaged: 1')
  await cluster.start(id)
  await cluster.send('single', 'c')
  t.same(await cluster.read('single', 2), ['b', 'c'])
})
