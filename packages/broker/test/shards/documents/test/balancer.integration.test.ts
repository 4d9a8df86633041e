import { setTimeout as sleep } from 'node:timers/promises'
import { eventually, until } from '@quorate/testkit'
import t from 'tap'
import { openCluster } from './cluster.ts'

const rounds = Number(process.env['ROUNDS'] ?? 1)
const timeout = 300_000
t.setTimeout((rounds + 1) * timeout)

for (let round = 1; round <= rounds; round++)
  t.test(
    `the balancer fills, drains and replaces servers under writes, round ${round}`,
    { timeout },
    async (t) => {
      const cluster = await openCluster(t, 3, { shards: 10, isBalanced: true })
      const { store, start, stop, shards } = cluster
      for (let id = 0; id < 60; id++) await cluster.write(`first-${id}`)
      const writing = new AbortController()
      const writers = ['a', 'b'].map(async (writer) => {
        for (let id = 0; !writing.signal.aborted; id++)
          await cluster.write(`${writer}-${id}`).then(() => sleep(100))
      })
      const evenOn = (ids: readonly number[]) => {
        const isEven = (held: readonly number[]): boolean => {
          const counts = ids.map((id) => held.filter((other) => other === id).length)
          return held.every((id) => ids.includes(id)) && Math.max(...counts) - Math.min(...counts) <= 1
        }
        const isDone = (): boolean =>
          shards().every(({ replicas, isr }) => replicas.length === 3 && isr.length === 3) &&
          isEven(shards().flatMap(({ replicas }) => replicas)) &&
          isEven(shards().map(({ replicas }) => replicas[0]!))
        return t.resolves(
          eventually('an even cluster', isDone, { timeoutMs: 90_000 }),
          `even on ${ids.join(', ')}`,
        )
      }

      await Promise.all([start(14), start(15)])
      await evenOn(cluster.servers())

      const drained = cluster.servers()[round % 5]!
      const draining = cluster.admin('drain', String(drained))
      await until(() => shards().some(({ removingReplicas }) => removingReplicas.includes(drained)))
      await stop(store.members.view().leaderId!)
      await draining
      await evenOn(cluster.servers().filter((id) => id !== drained))
      await stop(drained, 'SIGTERM')
      await cluster.admin('unregister', String(drained))

      await stop(cluster.servers()[round % 4]!)
      await evenOn(cluster.servers())
      writing.abort()
      await Promise.all(writers)
      t.strictSame(await cluster.lost(), [], `none of ${cluster.acknowledged.size} documents is lost`)
    },
  )
