import { spawnSync } from 'node:child_process'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { childNodeOptions } from '@quorate/testkit'
import t from 'tap'
import { copyFixture, recorded, startCluster } from './cluster.ts'
import { migratedMetadata } from './metadata.ts'

interface Partition {
  readonly topic: string
  readonly replicas: readonly number[]
  readonly leader: number
}

t.test('a quorum with different log ends starts whole, elects leaders and accepts writes', async (t) => {
  await using cluster = await startCluster(copyFixture('quorum', t.testdir()), [1, 2, 3])
  const placement = (partitions: readonly Partition[]) =>
    partitions
      .filter(({ topic }) => topic !== 'uncommitted')
      .map(({ topic, replicas }) => ({ topic, replicas }))
  const describe = () => cluster.json<Partition[]>('describe partitions')
  while ((await describe()).some(({ leader }) => leader === -1)) await sleep(100)
  t.same(placement(await describe()), placement(recorded('quorum', 'describe partitions') as Partition[]))
  await cluster.json('topics create after --partitions 1 --replication-factor 3')
  while (!(await describe()).some(({ topic }) => topic === 'after')) await sleep(100)
})

t.test('SIGKILL before any file operation of the migration loses nothing', async (t) => {
  const root = t.testdir()
  const expected = await migratedMetadata(copyFixture('single-node/node-1', join(root, 'whole')), 1)
  const program = join(import.meta.dirname, 'killed-migration.ts')
  const env = { ...process.env, NODE_OPTIONS: childNodeOptions }
  let step = 0
  for (; ; step++) {
    const directory = copyFixture('single-node/node-1', join(root, `${step}`, 'node-1'))
    const { signal, status, stderr } = spawnSync(process.execPath, [program, directory, `${step}`], { env })
    t.same(await migratedMetadata(directory, 1), expected, `killed at step ${step}`)
    if (signal === 'SIGKILL') continue
    t.equal(status, 0, String(stderr))
    break
  }
  t.ok(step > 10, `${step} crash points`)
  await using cluster = await startCluster(join(root, `${step - 3}`), [1])
  await t.resolves(cluster.json('topics grow orders --partitions 5'))
})
