// Virtual time.
/** The data that only the calls of release 0.1 wrote, opened with the programs of the manual. */
import { cpSync, existsSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { silentLogger as logger } from '@quorate/base'
import { controller } from '@quorate/controller'
import { openLog } from '@quorate/log'
import { openDirectory } from '@quorate/server'
import { command, openStore, readDefinedStore, table } from '@quorate/store'
import { type MemoryNetwork, memoryNetwork } from '@quorate/transport-memory'
import t from 'tap'
import { z } from 'zod'
import { recordedPath } from '../data/recordings.ts'
import { startCluster } from './cluster.ts'

const page = readFileSync(join(import.meta.dirname, '../../../docs/reference/old-data.md'), 'utf8')
const programs = t.testdir()

const resolved = (specifier: string) => import.meta.resolve(specifier.replace(/^quorate/, '@quorate'))

function programOf(name: string) {
  const [, text = ''] = page.match(new RegExp(`\`${name}\`:\n\n\`\`\`typescript\n(.*?)^\`\`\`$`, 'ms'))!
  writeFileSync(join(programs, name), text.replaceAll(/(?<=from ')[^']+/g, resolved))
  return import(join(programs, name))
}
const { copyCounters } = await programOf('copy-counters.mts')
const { adoptLog } = await programOf('adopt-log.mts')

const fields = { name: z.string(), amount: z.int() }
const counters = table(1, fields, { key: 'name' })
const definition = { counters, setCounter: command({ counters }, fields, (tx, row) => tx.counters.set(row)) }

function copyOf(release: string, name: string, directory: string) {
  cpSync(recordedPath(release, name), join(directory, name), { recursive: true })
  return join(directory, name)
}

async function recordsOf(path: string) {
  await using log = await openLog({ path, readOnly: true })
  return await Array.fromAsync(readDefinedStore(log))
}

for (const [release, name, sums] of [
  ['ef621f8', 'defined-store', { apples: 7, pears: 5 }],
  ['ef621f8', 'two-stores', { apples: 7, pears: 5 }],
  ['999d093f', 'defined-store', { apples: 7, pears: 2, 'りんご 🍎': 5 }],
] as const)
  t.test(`${name} of ${release} is copied, also twice, into a store that accepts writes`, async (t) => {
    const directory = t.testdir()
    const from = copyOf(release, name, directory)
    const path = join(directory, 'new')
    await copyCounters(from, path)
    await copyCounters(from, path)
    await using store = await openStore(definition, { path })
    await store.execute.setCounter({ name: 'plums', amount: 1 })
    const rows = Array.from(store.image.counters, (row) => [row.name, row.amount])
    t.strictSame(Object.fromEntries(rows), { ...sums, plums: 1 })
  })

t.test('each record has its type, its version, its fields as written and its position', async (t) => {
  const records = await recordsOf(copyOf('999d093f', 'defined-store', t.testdir()))
  const later = { name: 'apples', amount: 4, at: new Date(86_400_000), receipt: Uint8Array.of(1, 2) }
  t.strictSame(
    records.map(({ id, version, fields, epoch }) => [id, version, fields, epoch]),
    [
      [1, 0, { name: 'apples', amount: 3 }, 1],
      [1, 0, { name: 'りんご 🍎', amount: 5 }, 1],
      [1, 0, { name: 'pears', amount: 1 }, 1],
      [1, 1, later, 2],
      [1, 1, { name: 'pears', amount: 1 }, 2],
    ],
  )
  t.same(
    records.slice(0, 3).map(({ offset }) => offset - records[0]!.offset),
    [0, 1, 2],
    'also in a shared batch',
  )
  t.ok(records[3]!.offset > records[2]!.offset + 1, 'the election between the runs has an offset too')
  t.equal(new Date(records[0]!.timestampMs).getUTCFullYear(), 2027)
})

t.test('a path or a promise in place of the log is refused', async (t) => {
  for (const log of ['./log', Promise.resolve()])
    await t.rejects(Array.fromAsync(readDefinedStore(log as never)), TypeError)
})

t.test('openStore refuses the log of such a store, and names the reader', async (t) => {
  const path = copyOf('ef621f8', 'defined-store', t.testdir())
  await t.rejects(openStore(definition, { path }), {
    code: 'STORE_DIRECTORY_INVALID',
    message: /readDefinedStore/,
  })
})

t.test('the store that release 0.2 wrote beside such a log opens, and is not read as one', async (t) => {
  const path = copyOf('ef621f8', 'two-stores', t.testdir())
  const rows = table(1, { key: z.string(), value: z.int() }, { key: 'key' })
  {
    await using store = await openStore({ rows }, { path, logger })
    t.same([...store.image.rows], [{ key: 'new', value: 1 }])
  }
  await t.rejects(recordsOf(join(path, 'log')), { code: 'STORE_RECORD_UNREADABLE' })
})

/** Adopts a voter's log, and opens its store as an embedder does. */
async function openVoter(
  parts: AsyncDisposableStack,
  root: string,
  network: MemoryNetwork,
  nodeId: number,
  directoryId = `directory-${nodeId}`,
) {
  const directory = join(root, `node-${nodeId}`)
  await adoptLog(join(root, 'own-logs', `log-${nodeId}`), directory, {
    clusterId: 'fixture',
    nodeId,
    directoryId,
  })
  const { metadataPath: path } = parts.use(await openDirectory(directory, { nodeId }))
  const peers = { 1: 'host-1', 2: 'host-2', 3: 'host-3' }
  const transport = network.transport(`host-${nodeId}`)
  return parts.use(
    await openStore(controller, { path, id: nodeId, clusterId: 'fixture', peers, transport, logger }),
  )
}

t.test("three voters' own logs of metadata become a quorum that accepts writes", async (t) => {
  await using parts = new AsyncDisposableStack()
  const root = t.testdir()
  copyOf('999d093f', 'own-logs', root)
  const network = memoryNetwork()
  const stores = await Promise.all([1, 2, 3].map((id) => openVoter(parts, root, network, id)))
  await stores[0]!.execute.createTopics({
    topics: [{ name: 'later', numPartitions: 1, replicationFactor: 1 }],
  })
  for (const store of stores) {
    await store.barrier()
    const { topics, partitions, brokers } = store.image
    t.same(Array.from(topics, ({ name }) => name).toSorted(), ['later', 'orders', 'refunds', 'stock'])
    t.equal([...partitions].length, 10)
    t.match([...brokers], [{ brokerId: 7, endPoints: [{ host: 'localhost', port: 9092 }] }])
  }
})

t.test('own logs under other directory ids elect no leader', async (t) => {
  await using parts = new AsyncDisposableStack()
  const root = t.testdir()
  copyOf('999d093f', 'own-logs', root)
  const network = memoryNetwork()
  const stores = await Promise.all([1, 2, 3].map((id) => openVoter(parts, root, network, id, `other-${id}`)))
  await t.rejects(stores[0]!.barrier(), { code: 'STORE_NO_LEADER' })
})

t.test('a path that has no log leaves no directory that would start empty', async (t) => {
  const root = t.testdir()
  const old = { clusterId: 'fixture', nodeId: 1, directoryId: 'directory-1' }
  const directory = join(root, 'node-1')
  await t.rejects(adoptLog(copyOf('999d093f', 'own-logs', root), directory, old), { code: 'LOG_NOT_FOUND' })
  t.notOk(existsSync(directory))

  await adoptLog(join(root, 'own-logs', 'log-1'), directory, old)
  rmSync(join(directory, 'log'), { recursive: true })
  await t.rejects(openDirectory(directory, old), { code: 'DIRECTORY_DAMAGED', message: /log is missing/ })
})

t.test('what the first form of openNode wrote into a later directory is converted', async (t) => {
  await using cluster = await startCluster(copyOf('999d093f', 'first-open-node', t.testdir()), [1])
  await cluster.json('topics grow orders --partitions 4')
  t.match(await cluster.json('describe topics'), [
    { name: 'orders', partitions: 4 },
    { name: 'refunds' },
    { name: 'stock' },
  ])
})
