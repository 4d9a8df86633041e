// Virtual time.
// Controllers that started empty, with the same cluster id, made shard servers delete every shard.
import { readFile } from 'node:fs/promises'
import { silentLogger } from '@quorate/base'
import { closers } from '@quorate/base/internal'
import { type Controller, controller } from '@quorate/controller'
import { backupStore, moveStore, openStore, restoreStore, type Store } from '@quorate/store'
import { memoryNetwork } from '@quorate/transport-memory'
import t, { type Test } from 'tap'
import { type DiskLabel, openShardServer } from '../../src/index.ts'

const logger = silentLogger
const refused = { code: 'BROKER_STORAGE_MISMATCH', message: /another store/ }

function world(t: Test) {
  const opened = closers()
  t.teardown(() => opened.closeAll())
  const root = t.testdir()
  const alone = (name: string) => ({ path: `${root}/${name}`, logger })
  const quorum = () => ({ peers: { 1: 'controller' }, transport: memoryNetwork().transport(), logger })
  const begin = async (options: Parameters<typeof openStore>[1]) => {
    const store = opened.add(await openStore(controller, options))
    await store.execute.beginCluster({ clusterId: 'search' })
    return store
  }
  return { opened, root, alone, quorum, begin }
}

function newDisk(id = 11) {
  const disk = {
    label: undefined as DiskLabel | undefined,
    writes: 0,
    resets: 0,
    /** Runs a server until it is ready. */
    async serve(store: Store<Controller>) {
      await using server = await openShardServer({
        store,
        id,
        logger,
        endPoints: [{ name: 'HTTP', host: 'localhost', port: id }],
        label: {
          read: () => disk.label,
          write: (label) => Object.assign(disk, { label, writes: disk.writes + 1 }),
        },
        publishers: [{ name: 'shards', publish: ({ reset }) => void (disk.resets += Number(reset)) }],
        copy: async () => undefined,
      })
      await server.broker.ready()
    },
  }
  return disk
}

for (const kind of ['a single node', 'an observer', 'an observer that resets'])
  t.test(`on ${kind}, a disk is refused by a new store with its cluster id`, async (t) => {
    const { opened, alone, quorum, begin } = world(t)
    const open = async (name: string) => {
      if (kind === 'a single node') return begin(alone(name))
      const shared = quorum()
      await begin({ ...shared, ...alone(name), id: 1 })
      return opened.add(
        await openStore(controller, { ...shared, ...(kind.endsWith('resets') && { onRestore: 'reset' }) }),
      )
    }
    const [own, empty] = [await open('own'), await open('empty')]
    const [disk, other] = [newDisk(), newDisk(12)]
    await Promise.all([disk.serve(own), other.serve(own)])
    await t.rejects(disk.serve(empty), refused)
    await newDisk(13).serve(empty)
    await t.rejects(disk.serve(empty), refused, 'also once that has servers of its own')
    t.same([disk.resets, empty.image.brokers.get(11)], [1, undefined])
    await Promise.all([disk.serve(own), other.serve(own)])
    t.equal(disk.writes, 1)
  })

t.test('a disk follows its store into a quorum and through moves, and stays protected', async (t) => {
  const { opened, alone, quorum, begin } = world(t)
  const disk = newDisk()
  let store = await begin(alone('first'))
  await disk.serve(store)
  await store.close()
  store = await begin({ ...quorum(), ...alone('first'), id: 1 })
  await disk.serve(store)
  for (const target of [{ ...quorum(), ...alone('second'), id: 1 }, alone('third')]) {
    store = opened.add(await moveStore(store, target))
    await disk.serve(store)
  }
  await t.rejects(disk.serve(await begin(alone('empty'))), refused)
  t.same([disk.resets, disk.writes], [4, 1])
})

for (const backup of ['before', 'after'])
  t.test(`a backup from ${backup} the first server needs only restoredAt in the label`, async (t) => {
    const { opened, root, alone, begin } = world(t)
    const disk = newDisk()
    const store = await begin(alone('first'))
    await backupStore(store, `${root}/before`)
    await disk.serve(store)
    await backupStore(store, `${root}/after`)
    const restored = opened.add(await restoreStore(controller, `${root}/${backup}`, alone('second')))
    await newDisk(12).serve(restored)
    await t.rejects(disk.serve(restored), { message: /set restoredAt/ })
    disk.label = { ...disk.label!, restoredAt: restored.restoredAt }
    await disk.serve(restored)
    await t.rejects(disk.serve(await begin(alone('empty'))), refused)
  })

t.test('labels of both versions open beside recorded system rows of version 4', async (t) => {
  const { opened, alone } = world(t)
  const fixture = `${import.meta.dirname}/../fixtures/disk-label-2`
  const store = opened.add(await restoreStore(controller, `${fixture}/store.backup`, alone('restored')))
  const recorded = JSON.parse(await readFile(`${fixture}/label.json`, 'utf8')) as DiskLabel
  const { storeId, ...first } = recorded
  for (const label of [first, recorded]) {
    const disk = Object.assign(newDisk(), { label: { ...label, restoredAt: store.restoredAt } })
    await disk.serve(store)
    t.equal(disk.writes, 0)
  }
  const fresh = newDisk(12)
  await fresh.serve(store)
  t.same([fresh.label!.storeId, Object.keys(fresh.label!)], [storeId, Object.keys(recorded)])
})

t.test('a label without the id opens on a store that has one, and is not written again', async (t) => {
  const { alone, begin } = world(t)
  const store = await begin(alone('store'))
  await newDisk(12).serve(store)
  const disk = newDisk()
  disk.label = { directoryId: 'old', brokerId: 11, clusterId: 'search', restoredAt: 0 }
  await disk.serve(store)
  disk.label = { ...disk.label, storeId: null as never }
  await disk.serve(store)
  t.same([disk.resets, disk.writes], [2, 0])
})
