// Virtual time.
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { backupStore, openStore, restoreStore, stateMachineOf } from '@quorate/store'
import t from 'tap'
import { controller, deltaBetween, emptyImage, foldRecords, imageOffset } from '../../src/index.ts'

const machine = stateMachineOf(controller)
const partition = { topicId: 'orders-id', partitionId: 0 }
const { image } = foldRecords(emptyImage(), [
  { type: 'TopicRecord', topicId: 'orders-id', name: 'orders' },
  {
    type: 'PartitionRecord',
    ...partition,
    replicas: [1, 2],
    isr: [1, 2],
    leader: 1,
    leaderEpoch: 0,
    partitionEpoch: 0,
  },
  { type: 'IsrChange', ...partition, isr: [2], leader: 2 },
])

t.test('a loaded image has the rows and the offset of the saved one, and folds on', async (t) => {
  const path = join(t.testdir(), 'image')
  await machine.save(image, path)
  const loaded = await machine.load(path)
  t.equal(imageOffset(loaded), 3)
  t.strictSame([...loaded.partitions], [...image.partitions])
  t.equal([...deltaBetween(emptyImage(), loaded).partitions].length, 1)
  const { delta } = foldRecords(loaded, [{ type: 'IsrChange', ...partition, isr: [1, 2] }])
  t.match([...delta.partitions], [{ before: { isr: [2] }, after: { isr: [1, 2], partitionEpoch: 2 } }])
})

t.test('a damaged or missing file is refused', async (t) => {
  const path = join(t.testdir(), 'image')
  await t.rejects(machine.load(path), { code: 'STORE_BACKUP_IO' })
  await machine.save(image, path)
  const bytes = readFileSync(path)
  bytes[bytes.length - 60]! ^= 1
  writeFileSync(path, bytes)
  await t.rejects(machine.load(path), { code: 'STORE_BACKUP_INVALID' })
})

t.test('saved images and backups are interchangeable', async (t) => {
  const directory = t.testdir()
  const path = join(directory, 'image')
  await machine.save(image, path)
  {
    await using restored = await restoreStore(controller, path, { path: join(directory, 'store') })
    t.equal(restored.image.topics.get('orders-id')?.name, 'orders')
  }
  await using store = await openStore(controller, { path: join(directory, 'store') })
  await backupStore(store, path)
  t.strictSame([...(await machine.load(path)).partitions], [...image.partitions])
})
