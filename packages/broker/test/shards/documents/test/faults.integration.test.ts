import { setTimeout as sleep } from 'node:timers/promises'
import { until } from '@quorate/testkit'
import t from 'tap'
import { shardOf } from '../src/peers.ts'
import { openCluster } from './cluster.ts'

const rounds = Number(process.env['ROUNDS'] ?? 1)
const timeout = 240_000
t.setTimeout((rounds + 1) * timeout)

for (let round = 1; round <= rounds; round++)
  t.test(
    `no acknowledged document is lost through moves and faults, round ${round}`,
    { timeout },
    async (t) => {
      const cluster = await openCluster(t, 2, { voters: [1] })
      const { start, stop, move, shards, healed } = cluster
      for (let id = 0; id < 160; id++) await cluster.write(`first-${id}`)
      const writing = new AbortController()
      const writers = ['a', 'b', 'c', 'd'].map(async (writer) => {
        for (let id = 0; !writing.signal.aborted; id++)
          await cluster.write(`${writer}-${id}`).then(() => sleep(250))
      })
      const outside = (shard: number) =>
        cluster.servers().filter((id) => !shards()[shard]!.replicas.includes(id))
      /** Begins to replace the leader of a shard, and resolves while it copies. */
      const copying = async (shard: number) => {
        await healed()
        // A server that has only just lost the shard may still have an equal replica, which needs no copy.
        for (let id = 0; id < 8; id++) await cluster.write(`first-${id}`)
        const partition = shards()[shard]!
        const { leader: source, replicas } = partition
        const target = outside(shard)[round % 2]!
        const begun = cluster.printed(`copying ${shardOf(partition)} to ${target}`)
        await move(shard, [target, ...replicas.filter((id) => id !== source)])
        await begun
        await sleep((round % 4) * 50)
        return { source, target }
      }

      await start(14)
      for (const shard of [0, 1]) await move(shard, outside(shard))

      const cancelled = await copying(0)
      await move(0, null)
      t.notOk(shards()[0]!.replicas.includes(cancelled.target), 'the move is cancelled')

      for (const victim of ['source', 'target'] as const) {
        const copy = await copying(1)
        await stop(copy[victim])
        t.notOk(shards()[1]!.isr.includes(copy.target), `the ${victim} is killed during the copy`)
        await start(copy[victim])
      }

      await healed()
      const { leader } = shards()[0]!
      await stop(leader)
      await cluster.wipe(leader)
      await start(leader)

      await healed()
      const lagging = shards()[0]!.isr.find((id) => id !== shards()[0]!.leader)!
      cluster.children.get(lagging)!.kill('SIGSTOP')
      const blocked = Array.from({ length: 16 }, (_, id) => cluster.write(`blocked-${id}`))
      await until(() => !shards()[0]!.isr.includes(lagging))
      t.notOk(cluster.store.image.brokers.get(lagging)!.fenced, 'the leader removes a lagging replica')
      cluster.children.get(lagging)!.kill('SIGCONT')
      // A leader prints only the first warning of a minute about a follower, which may be older or name the other shard.
      await cluster.printed(`${lagging} lags in books-`, 0)

      await healed()
      const retired = shards()[0]!.leader
      for (const { partitionId, replicas } of shards())
        await move(
          partitionId,
          replicas.map((id) => (id === retired ? outside(partitionId)[0]! : id)),
        )
      await healed()
      t.equal(await stop(retired, 'SIGTERM'), 0)
      t.match(await cluster.admin('unregister', String(retired)), 'done')

      writing.abort()
      await Promise.all([...writers, ...blocked])
      t.same(await cluster.lost(), [], `the leaders have all ${cluster.acknowledged.size} documents`)
      for (const { partitionId, leader, isr } of shards())
        await move(
          partitionId,
          isr.filter((id) => id !== leader),
        )
      await healed()
      t.same(await cluster.lost(), [], 'and so had their followers')
    },
  )

t.test(
  'a leader that reaches no follower hands over; a server refuses another id and a new cluster',
  { timeout },
  async (t) => {
    const cluster = await openCluster(t, 3)
    for (let id = 0; id < 10; id++) await cluster.write(`first-${id}`)
    const { leader } = cluster.shards()[0]!
    await cluster.isolate(leader)
    for (let id = 0; id < 10; id++) await cluster.write(`later-${id}`)
    t.not(cluster.shards()[0]!.leader, leader)
    t.same(await cluster.lost(), [])

    await cluster.store.close()
    for (const id of [11, 12, 13, 1, 2, 3]) await cluster.stop(id)
    for (const id of [1, 2, 3]) await cluster.wipe(id)
    await cluster.moveDisk(12, 16)
    await t.resolves(cluster.start(16, 'this disk belongs to server 12'))
    // A controller outlasts a late start of the others.
    await cluster.start(1, 'retrying')
    await Promise.all([cluster.printed('controller 1 runs'), cluster.start(2), cluster.start(3)])
    await t.resolves(cluster.start(11, 'this disk belongs to another cluster'))
  },
)
