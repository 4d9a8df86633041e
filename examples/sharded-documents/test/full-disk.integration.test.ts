import { spawnSync } from 'node:child_process'
import { until } from '@quorate/testkit'
import t from 'tap'
import { openCluster } from './cluster.ts'

const skip = spawnSync('prlimit', ['--version']).status !== 0 && 'needs prlimit'
const ids = [11, 12, 13]

t.test(
  'every acknowledged document survives a full disk on all servers',
  { skip, timeout: 240_000 },
  async (t) => {
    await using stack = new AsyncDisposableStack()
    const { store, client, children, start, stop } = await openCluster(t.testdir(), [1], stack)
    // Each server leads one shard, so each attempts a write.
    await store.execute.createIndex({ name: 'many', shards: 3, replicas: 3 })
    const shardOf = (index: number) => ({ topicName: 'many', partitionId: index % 3 })
    const acknowledged = new Map<number, string>()
    let count = 0
    const write = async (documents: number, text: string, timeoutMs = 60_000) => {
      const signal = AbortSignal.timeout(timeoutMs)
      const writes = Array.from({ length: documents }, async () => {
        const index = count++
        await client.write(shardOf(index), { id: `${index}`, text }, { signal })
        acknowledged.set(index, text)
      })
      return (await Promise.allSettled(writes)).filter(({ status }) => status === 'fulfilled').length
    }
    const limitFiles = (bytes: string) => {
      for (const id of ids) spawnSync('prlimit', ['--pid', `${children.get(id)!.pid}`, `--fsize=${bytes}:`])
    }
    const restart = async () => {
      await Promise.all(ids.map((id) => stop(id, 'SIGTERM')))
      await Promise.all(ids.map(start))
      await store.barrier()
      await until(() => [...store.image.partitions].every(({ isr }) => isr.length === 3))
    }

    t.equal(await write(30, 'before'), 30)
    limitFiles('20000')
    t.equal(await write(3, 'x'.repeat(60_000), 5_000), 0)
    limitFiles('unlimited')
    await write(300, 'after', 2_000)
    const exitCodes = () => ids.map((id) => children.get(id)!.exitCode)
    await t.resolves(
      until(() => exitCodes().every((code) => code === 1), { timeoutMs: 20_000 }),
      'the servers exit',
    )
    await restart()

    const lost: number[] = []
    for (const [index, text] of acknowledged)
      if ((await client.read(shardOf(index), { id: `${index}` })) !== text) lost.push(index)
    t.equal(lost.length, 0, 'no document is lost')
    t.equal(await write(30, 'restarted'), 30)
  },
)
