import assert from 'node:assert/strict'
import { keyOf } from '../../../src/format/keys.ts'
import type { Context } from '../context.ts'
import { maxLagMs } from '../system.ts'
import { createTopic } from '../topics.ts'
import { keepsServing, type Scenarios, write } from './scenario.ts'

/** Small limits would split a burst. */
const needs = { limits: {} }

/** A new shard on the servers of shard 0. */
async function neighbour(context: Context, replicas: number[]): Promise<number> {
  const shard = await createTopic(context, replicas)
  await write(context, 2, shard)
  return shard
}

/** Every request must succeed, while shard 0 keeps serving and the ISR stays whole. */
async function burst(
  context: Context,
  shard: number,
  count: number,
  request: () => Promise<unknown>,
): Promise<void> {
  const { partitions } = context.system
  const results = await keepsServing(context, Promise.all(Array.from({ length: count }, request)))
  assert(!results.includes(undefined), 'a request of a burst has failed')
  assert.equal(
    context.system.partitions[shard]!.partitionEpoch,
    partitions[shard]!.partitionEpoch,
    'a burst has changed the ISR',
  )
}

/** More requests than one round should take. */
export const bursts: Scenarios = {
  /** As one group, the writes would take a follower several times `maxLagMs`. */
  slowWrites: {
    needs,
    async run(context, leader, followers) {
      const { system, clients, random } = context
      const count = 100 + random.upTo(200)
      system.diskFaults.changeMs = (3 * maxLagMs) / count
      const shard = await neighbour(context, [leader, ...followers])
      await burst(context, shard, count, () => clients.write(shard, clients.patient))
    },
  },
  slowReads: {
    needs,
    async run(context, leader, followers) {
      const { system, clients } = context
      const { clock } = system.cluster
      const shard = await neighbour(context, [leader, ...followers])
      system.diskFaults.queryMs = 20
      let lastMs = clock.now()
      await burst(context, shard, 100, async () => {
        const list = await clients.read(shard, clients.patient)
        if (clock.now() - lastMs > 300) context.run.violate('finished reads wait for many later ones')
        lastMs = clock.now()
        return list
      })
    },
  },
  /** One large group fails once. */
  passingError: {
    needs,
    async run(context, leader, followers) {
      const { system, clients } = context
      const shard = await neighbour(context, [leader, ...followers])
      const groups: number[] = []
      const { memory } = system.storages.get(leader)!
      memory.hook = (call, key, changes) => {
        if (call !== 'apply' || key !== keyOf(system.partitions[shard]!)) return
        const isFirstLarge = changes!.length >= 40 && groups.every((size) => size < 40)
        groups.push(changes!.length)
        if (isFirstLarge) throw new Error('I/O error')
      }
      await burst(context, shard, 200, () => clients.write(shard, clients.patient))
      memory.hook = () => undefined
      assert(groups.length < 40, 'a failed group is repeated one change at a time')
    },
  },
  /** Callers give up while their writes wait. */
  departedCallers: {
    needs,
    async run(context, leader) {
      const { run, system, clients } = context
      const before = system.applied.size
      const release = system.storages.get(leader)!.disturbances.hang(keyOf(system.partitions[0]!), 'apply')
      void clients.write(0)
      await run.pass(50)
      for (let count = 0; count < 50; count++) {
        const caller = new AbortController()
        void clients.write(0, clients.writer, caller.signal)
        system.cluster.clock.setTimer(50, () => caller.abort())
      }
      await run.pass(1_500)
      release()
      await write(context, 1)
      assert.equal(system.applied.size, before + 2, 'the writes of departed callers are applied')
    },
  },
}
