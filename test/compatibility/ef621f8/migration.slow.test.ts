// Virtual time.
import { mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { openLog } from '@quorate/log'
import { formatDirectory, openDirectory } from '@quorate/server'
import t from 'tap'
import { copyFixture, quorate, recorded, startCluster } from './cluster.ts'
import { migratedMetadata } from './metadata.ts'

async function contentsOf(path: string) {
  await using log = await openLog({ path, readOnly: true })
  return { batches: await log.read(0), hardState: log.hardState }
}

t.test('every voter keeps its identity, vote and metadata, and equal batches stay equal', async (t) => {
  const path = copyFixture('quorum', t.testdir())
  const logs = []
  for (const id of [1, 2, 3]) {
    const directory = join(path, `node-${id}`)
    const { version: _, ...identity } = JSON.parse(readFileSync(join(directory, 'node.json'), 'utf8'))
    const before = await contentsOf(join(directory, 'log'))
    const migrated = await migratedMetadata(directory, id)
    const after = await contentsOf(join(directory, 'metadata/log'))
    t.same(migrated.identity, { ...identity, joins: false })
    const topics = migrated.topics.filter(({ name }) => name !== 'uncommitted')
    t.same(topics, recorded('quorum', 'describe topics'))
    t.same(migrated.brokers, recorded('quorum', 'describe brokers'))
    t.same(after.hardState, before.hardState)
    const envelopes = ({ batches }: typeof before) => batches.map((batch) => ({ ...batch, payload: 0 }))
    t.same(envelopes(after), envelopes(before))
    t.same(await contentsOf(join(directory, 'log')), before, 'the old log is unchanged')
    t.ok(migrated.offset >= (recorded('quorum', 'describe cluster') as { offset: number }).offset)
    logs.push(after.batches)
  }
  const [short, , long] = logs.toSorted((a, b) => a.length - b.length)
  t.ok(long!.length > short!.length, 'the leader has an uncommitted batch')
  t.same(long!.slice(0, short!.length), short)
})

t.test('a single node starts, leads its partitions, and keeps new writes across a restart', async (t) => {
  const path = copyFixture('single-node', t.testdir())
  const directory = join(path, 'node-1')
  t.match(await quorate(['log', 'dump', '--directory', directory, '--verify']), /batches/)
  await t.rejects(quorate(['dump', directory]), /layout of release 0.1/)
  const again = await formatDirectory({ directory, clusterId: 'fixture', nodeId: 1, ignoreFormatted: true })
  t.equal(again.created, false)
  for (const expected of [2 + 4, 2 + 5]) {
    await using cluster = await startCluster(path, [1])
    const partitions = await cluster.json<{ leader: number }[]>('describe partitions')
    t.same(
      partitions.map(({ leader }) => leader),
      Array(expected).fill(1),
    )
    await cluster.json(`topics grow orders --partitions ${expected - 1}`)
  }
})

t.test('a directory that cannot be migrated is refused, and its identity is unchanged', async (t) => {
  const root = t.testdir()
  const cases: Record<string, [(directory: string) => void, RegExp]> = {
    missing: [(directory) => rmSync(join(directory, 'log'), { recursive: true }), /log is missing/],
    foreign: [
      (directory) => {
        rmSync(join(directory, 'log'), { recursive: true })
        copyFixture('defined-store', join(directory, 'log'))
      },
      /holds no metadata of release 0.1/,
    ],
    occupied: [
      (directory) => {
        mkdirSync(join(directory, 'metadata'))
        writeFileSync(join(directory, 'metadata/outline.json'), '{}')
      },
      /also a store/,
    ],
  }
  for (const [name, [damage, message]] of Object.entries(cases)) {
    const directory = copyFixture('single-node/node-1', join(root, name))
    const identity = readFileSync(join(directory, 'node.json'), 'utf8')
    damage(directory)
    // The second attempt shows that the first released the directory.
    for (const _ of [1, 2])
      await t.rejects(openDirectory(directory, { nodeId: 1 }), { code: 'DIRECTORY_DAMAGED', message })
    t.equal(readFileSync(join(directory, 'node.json'), 'utf8'), identity)
  }
})
