import assert from 'node:assert/strict'
import { sleep } from '@quorate/base'
import { keyOf } from '../../../src/format/keys.ts'
import type { Context } from '../context.ts'
import { createTopic, deleteTopic } from '../topics.ts'
import { healed, keepsServing, type Scenarios, write } from './scenario.ts'

/** Creates a shard beside shard 0, and lets one of its calls hang on the leader of shard 0. */
async function stick(context: Context, server: number, others: readonly number[]) {
  const { run, system, clients, random } = context
  const isLeader = random.chance(0.75)
  const shard = await createTopic(context, isLeader ? [server, ...others] : [...others, server])
  await write(context, 2, shard)
  const partition = system.partitions[shard]!
  const requests = { apply: 'write', query: 'read', snapshot: 'export' } as const
  const method = isLeader ? random.pick(['apply', 'query', 'snapshot'] as const) : 'apply'
  const release = system.storages.get(server)!.disturbances.hang(keyOf(partition), method)
  void clients[requests[method]](shard)
  await run.pass(50)
  return { shard, partition, release }
}

/** One replica's storage stops working. */
export const storages: Scenarios = {
  /** Its requests would fill the server's memory for waiting ones. They pass to the next leader once the replica is suspended. */
  stuckShard: {
    needs: { limits: { waitingBytes: 60_000 } },
    async run(context, leader, followers) {
      const { system, machines, clients } = context
      const { shard, partition, release } = await stick(context, leader, followers)
      const waiting = Promise.all(Array.from({ length: 40 }, () => clients.write(shard, clients.patient)))
      await keepsServing(context, sleep(system.cluster.clock, 1_500))
      void machines.broker(leader).suspend(partition)
      const marks = await keepsServing(context, waiting)
      assert(!marks.includes(undefined), 'a write that only waited for a stuck replica has failed')
      // The server must also open new replicas while it cannot remove that one.
      await deleteTopic(context)
      await write(context, 1, await createTopic(context, [leader]))
      release()
      await healed(context)
    },
  },
  /** The server hands its other shards over after 2 s, and keeps its lock until the call ends. */
  closeBesideStuck: {
    async run(context, leader, followers) {
      const { run, system, machines, random } = context
      const { partition, release } = await stick(context, leader, followers)
      if (random.chance(0.3)) void machines.broker(leader).suspend(partition)
      void run.watch(system.servers.get(leader)!.close())
      await keepsServing(context, sleep(system.cluster.clock, 8_000), 3_000)
      release()
      await machines.stop(leader, true)
      await healed(context)
    },
  },
  /** A follower's `apply` throws until a snapshot replaces the replica. */
  damagedFollower: {
    // With few recent groups, it would get one anyway.
    needs: { limits: {} },
    async run(context, _, [follower]) {
      const { run, system } = context
      const { damaged } = system.storages.get(follower)!.disturbances
      damaged.add(keyOf(system.partitions[0]!))
      await write(context, 2)
      const isRepaired = await run.within(20_000, () => damaged.size === 0 && system.isHealed, 100)
      assert(isRepaired, 'a damaged follower gets no snapshot')
    },
  },
}
