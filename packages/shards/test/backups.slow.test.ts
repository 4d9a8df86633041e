// Virtual time.
import { readFile, writeFile } from 'node:fs/promises'
import { setTimeout as sleep } from 'node:timers/promises'
import { silentLogger } from '@quorate/base'
import { backupStore, restoreStore } from '@quorate/store'
import t from 'tap'
import { keyOf } from '../src/format/keys.ts'
import { compareVersions } from '../src/index.ts'
import { Cluster, metadata, shard } from './support/cluster.ts'

const exportOf = async (cluster: Cluster, name = shard) =>
  Buffer.concat(await Array.fromAsync(cluster.client.export(name)))

t.test('exports recover every shard in a new cluster, without a change of any ISR', async (t) => {
  const options = {
    assignments: [
      [11, 12, 13],
      [12, 13, 11],
    ],
    network: { maxFrameBytes: 262_144 },
  }
  const old = await Cluster.open(t, options)
  await old.write(12, 'x'.repeat(100_000))
  const names = [shard, { ...shard, partitionId: 1 }]
  const files = await Promise.all(names.map((name) => exportOf(old, name)))
  const cluster = await Cluster.open(t, options)
  t.strictSame(await cluster.client.read(shard, null), [], 'a read leaves a shard unwritten')
  for (const [index, name] of names.entries()) await cluster.client.import(name, files[index]!)
  t.ok(
    names.every(
      ({ partitionId }) => cluster.contents(partitionId).join() === old.contents(partitionId).join(),
    ),
  )
  t.strictSame([cluster.metrics.get('broker_isr_shrinks'), cluster.warnings], [undefined, []])
  await cluster.stop(11)
  t.equal(await cluster.client.write(shard, 'a'), 13)
  await t.rejects(cluster.client.import(shard, [files[0]!]), { code: 'SHARD_NOT_EMPTY' })
})

t.test(
  'an export is one state beside writes and an election, and an abandoned one is released',
  async (t) => {
    const cluster = await Cluster.open(t, { server: { limits: { pieceBytes: 1_000 } } })
    await cluster.write(10, 'x'.repeat(1_000))
    const before = cluster.contents()[0]
    const pieces: Uint8Array[] = []
    for await (const piece of cluster.client.export(shard)) {
      if (pieces.push(piece) === 2) await cluster.lead(12).then(() => sleep(100))
      await cluster.write(1, 'later')
    }
    await cluster.createTopic('copy', [[11, 12]])
    const copy = { ...shard, topicName: 'copy' }
    await cluster.client.import(copy, pieces)
    t.ok((await cluster.client.read(copy, null)).join(' ') === before)

    const [left, idle] = [1, 2].map(() => cluster.client.export(shard)[Symbol.asyncIterator]())
    for (let count = 0; count < 3; count++) await Promise.all([left!.next(), idle!.next()])
    await left!.return!()
    await sleep(10)
    t.equal(cluster.disk(12).openTransfers, 1)
    await sleep(61_000)
    t.equal(cluster.disk(12).openTransfers, 0)
    await t.rejects(idle!.next(), { code: 'SHARD_TRANSFER_LOST' })
  },
)

t.test('a damaged, truncated, foreign or too new export writes nothing', async (t) => {
  const cluster = await Cluster.open(t, {
    ids: [11, 12],
    assignments: [
      [11, 12],
      [11, 12],
    ],
  })
  await cluster.write(3)
  const file = await exportOf(cluster)
  const target = { ...shard, partitionId: 1 }
  const sources = [
    [file.subarray(0, -8)],
    [file.with(file.length - 10, 0)],
    [file, file],
    [],
    [Buffer.from('{"a":1}')],
  ]
  for (const source of sources)
    await t.rejects(cluster.client.import(target, source), { code: 'SHARD_SNAPSHOT_INVALID' })
  await t.rejects(cluster.client.import(target, './file' as never), TypeError)
  const newer = await Cluster.open(t, { ids: [11], server: { revision: 2 } })
  await t.rejects(cluster.client.import(target, [await exportOf(newer)]), {
    code: 'SHARD_REVISION_UNSUPPORTED',
  })
  t.strictSame([cluster.contents(1), cluster.disk(11).openTransfers], [['', ''], 0])
  await cluster.client.import(
    target,
    Array.from(file, (byte) => Uint8Array.of(byte)),
  )
  t.strictSame(cluster.contents(1), ['w0 w1 w2', 'w0 w1 w2'])
})

t.test(
  'after a restore of the metadata, an operator finds the newest replica, and the shard continues',
  async (t) => {
    const cluster = await Cluster.open(t, { ids: [11, 12, 13, 14], assignments: [[11, 12, 13]] })
    await cluster.write(2, 'a')
    await backupStore(cluster.controller, `${cluster.root}/backup`)
    await cluster.move([14, 12, 13])
    await cluster.healed()
    await cluster.stop(12)
    await cluster.write(2, 'b')
    for (const id of [11, 13, 14]) await cluster.stop(id)
    await cluster.controller.close()
    const place = {
      peers: { 1: 'controller:1' },
      transport: cluster.network.transport('controller'),
      logger: silentLogger,
    }
    cluster.controller = await restoreStore(metadata, `${cluster.root}/backup`, {
      ...place,
      id: 1,
      path: `${cluster.root}/restored`,
    })
    await t.rejects((await cluster.launch(14)).broker.ready(), { code: 'BROKER_STORAGE_MISMATCH' })
    await cluster.stop(14)

    const replicas = [11, 12, 13, 14].map((id) => cluster.stored(id))
    t.strictSame(
      replicas.map((one) => Math.sign(compareVersions(one?.version, replicas[1]!.version))),
      [-1, 0, 1, 1],
    )
    const newest = replicas.reduce((a, b) => (compareVersions(a?.version, b?.version) < 0 ? b : a))!
    for (const id of cluster.partition.replicas) {
      cluster.disk(id).replicas.set(keyOf(cluster.partition), structuredClone(newest))
      const file = `${cluster.root}/${id}/shards-label.json`
      const label = JSON.parse(await readFile(file, 'utf8'))
      await writeFile(file, JSON.stringify({ ...label, restoredAt: cluster.controller.restoredAt }))
    }
    await cluster.start(11, 12, 13)
    await cluster.write(1, 'c')
    await cluster.healed()
    t.strictSame(cluster.contents(), Array(3).fill('a0 a1 b0 b1 c0'))
    t.ok(compareVersions(cluster.stored(11)!.version, newest.version) > 0)
  },
)
