// Virtual time.
// Controllers that started empty, with the same cluster id, made shard servers delete every shard.
import { readFile } from 'node:fs/promises'
import { silentLogger } from '@quorate/base'
import { closers } from '@quorate/base/internal'
import { type Controller, controller, supportedFeatures } from '@quorate/controller'
import { backupStore, moveStore, openStore, restoreStore, type Store } from '@quorate/store'
import { memoryNetwork } from '@quorate/transport-memory'
import t, { type Test } from 'tap'
import { type ControllerChannel, type DiskLabel, openShardServer } from '../../src/index.ts'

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
    resets: 0,
    /** Runs a server until it is ready. */
    async serve(store: ControllerChannel) {
      await using server = await openShardServer({
        store,
        id,
        logger,
        endPoints: [{ name: 'HTTP', host: 'localhost', port: id }],
        label: {
          read: () => disk.label,
          write: (label) => Object.assign(disk, { label }),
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
    const { label } = disk
    await t.rejects(disk.serve(empty), refused)
    await newDisk(13).serve(empty)
    await t.rejects(disk.serve(empty), refused, 'also once that has servers of its own')
    t.same([disk.resets, empty.image.brokers.get(11)], [1, undefined])
    t.equal(disk.label, label, 'a refused disk is not written to')
    await Promise.all([disk.serve(own), other.serve(own)])
    t.equal(disk.label!.directoryId, label!.directoryId)
  })

t.test('a disk follows its store into a quorum and through moves, and stays protected', async (t) => {
  const { opened, alone, quorum, begin } = world(t)
  const disk = newDisk()
  let store = await begin(alone('first'))
  await disk.serve(store)
  const { directoryId } = disk.label!
  await store.close()
  store = await begin({ ...quorum(), ...alone('first'), id: 1 })
  await disk.serve(store)
  for (const target of [{ ...quorum(), ...alone('second'), id: 1 }, alone('third')]) {
    store = opened.add(await moveStore(store, target))
    await disk.serve(store)
  }
  await t.rejects(disk.serve(await begin(alone('empty'))), refused)
  t.same([disk.resets, disk.label!.directoryId], [4, directoryId])
})

for (const how of ['moveStore', 'restoreStore'])
  t.test(`a disk is refused by another store that ${how} has returned`, async (t) => {
    const { opened, root, alone, begin } = world(t)
    const [own, other] = [await begin(alone('own')), await begin(alone('other'))]
    const disk = newDisk()
    await disk.serve(own)
    await backupStore(other, `${root}/backup`)
    const copy = opened.add(
      await (how === 'moveStore'
        ? moveStore(other, alone('copy'))
        : restoreStore(controller, `${root}/backup`, alone('copy'))),
    )
    await t.rejects(disk.serve(copy), how === 'moveStore' ? refused : { message: /set restoredAt/ })
    const fresh = newDisk(12)
    await fresh.serve(copy)
    t.type(fresh.label!.storeId, 'string', "a new disk records that store's id")
  })

/** A user's own channel, which forwards the documented members. */
const channelTo = (store: Store<Controller>): ControllerChannel => ({
  execute: store.execute,
  attempt: store.attempt,
  failed: store.failed,
  get image() {
    return store.image
  },
  get offset() {
    return store.offset
  },
  hasQuorum: () => store.hasQuorum(),
  barrier: (options) => store.barrier(options),
  changes: (options) => store.changes(options),
  follow: (readers, options) => store.follow(readers, options),
})

t.test("a disk with a store's id is refused by empty controllers behind a channel without one", async (t) => {
  const { alone, begin } = world(t)
  const [own, empty] = [await begin(alone('own')), await begin(alone('empty'))]
  const disk = newDisk()
  await disk.serve(own)
  const unknown = { ...refused, message: /unknown to the controllers/ }
  await t.rejects(disk.serve(channelTo(empty)), unknown, 'also before its changes have been stamped')
  await disk.serve(channelTo(own))
  await t.rejects(disk.serve(channelTo(empty)), unknown)
  t.same([disk.resets, empty.image.brokers.get(11)], [2, undefined])
})

t.test('a server does not open on one of our stores that has lost its identity', async (t) => {
  const { alone, begin } = world(t)
  const store = await begin(alone('own'))
  Reflect.deleteProperty(store, Symbol.for('quorate.identity'))
  const disk = newDisk()
  await t.rejects(disk.serve(store), { code: 'INVARIANT_BROKEN' })
  t.same([disk.label, disk.resets], [undefined, 0])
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

for (const version of [1, 2])
  t.test(`a label of version ${version} opens beside recorded system rows of version 4`, async (t) => {
    const { opened, alone } = world(t)
    const fixture = `${import.meta.dirname}/../fixtures/disk-label-2`
    const store = opened.add(await restoreStore(controller, `${fixture}/store.backup`, alone('restored')))
    const recorded = JSON.parse(await readFile(`${fixture}/label.json`, 'utf8')) as DiskLabel
    const { storeId, ...first } = recorded
    const label = { ...(version === 1 ? first : recorded), restoredAt: store.restoredAt }
    const [disk, fresh] = [Object.assign(newDisk(), { label }), newDisk(12)]
    await disk.serve(store)
    t.match(disk.label, { directoryId: recorded.directoryId, storeId })
    await fresh.serve(store)
    t.equal(fresh.label!.storeId, storeId)
    t.same(Object.keys(fresh.label!).toSorted(), [...Object.keys(recorded), 'stamps'].toSorted())
  })

for (const storeId of [undefined, null])
  t.test(`a label whose storeId is ${storeId} opens only on the store that knows its disk`, async (t) => {
    const { alone, begin } = world(t)
    const [own, empty] = [await begin(alone('own')), await begin(alone('empty'))]
    const identity = { brokerId: 11, clusterId: 'search' }
    const process = { incarnationId: 'old', listeners: [], features: supportedFeatures, logDirs: ['old'] }
    await own.execute.registerBroker({ ...identity, ...process })
    const disk = newDisk()
    disk.label = { ...identity, directoryId: 'old', restoredAt: 0, storeId: storeId as never }
    await t.rejects(disk.serve(empty), {
      code: 'BROKER_STORAGE_MISMATCH',
      message: /unknown to the controllers of the cluster search; .*mount their volumes/,
    })
    t.same([disk.resets, empty.image.brokers.get(11)], [0, undefined])
    await disk.serve(own)
    t.match(disk.label, { directoryId: 'old', storeId: String })
    await t.rejects(disk.serve(empty), refused)
  })
