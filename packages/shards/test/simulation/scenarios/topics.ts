import assert from 'node:assert/strict'
import { type Context, ids } from '../context.ts'
import { maxLagMs } from '../system.ts'
import { addShard, createTopic, deleteTopic } from '../topics.ts'
import { type Scenarios, served, write } from './scenario.ts'

/** Keeps the images of the servers from advancing, for less time than `shardCount` waits. */
function delayImages({ system: { cluster }, random }: Context): void {
  for (const id of ids) cluster.clock.setTimer(random.between(200, 600), cluster.stallDisk(id))
}

/** A client uses a topic that has just changed. */
export const topics: Scenarios = {
  grownTopic: {
    async run(context, leader) {
      const { system, clients } = context
      await write(context, 1, await createTopic(context, [leader]))
      delayImages(context)
      assert(await addShard(context, context.system.passingTopic, [leader]), 'the topic does not grow')
      const count = await system.cluster.clock.settle(clients.writer.shardCount(context.system.passingTopic))
      assert.equal(count, 2, 'shardCount is stale')
    },
  },
  recreatedTopic: {
    async run(context) {
      const { system, clients, random, someServers } = context
      const draw = (): number[] => someServers().slice(0, random.pick([1, 1, 2, 3]))
      const shard = await createTopic(context, draw())
      await write(context, 2, shard)
      delayImages(context)
      await deleteTopic(context)
      await createTopic(context, draw())
      await system.cluster.clock.settle(clients.writer.shardCount(context.system.passingTopic))
      const mark = await served(context, () => clients.write(shard))
      const { marks = [] } = system.stored(system.partitions[shard]!.leader, shard) ?? {}
      assert(marks.includes(mark), 'a write has gone to a deleted topic')
    },
  },
  /** Each server leads one import and follows two, with one place for backups. */
  crowdedImports: {
    needs: { limits: { backups: 1 } },
    async run(context, leader, [second, third]) {
      const { run, system, clients } = context
      const backup = await served(context, () => clients.export(0))
      const shards = [
        await createTopic(context, [leader, second, third]),
        (await addShard(context, context.system.passingTopic, [second, third, leader]))!,
        (await addShard(context, context.system.passingTopic, [third, leader, second]))!,
      ]
      await run.pass(200)
      // A follower that misses its import then leaves the ISR, before a copy can hide that.
      system.diskFaults.snapshotMs = 2 * maxLagMs
      const epochs = (): number[] => system.partitions.map(({ partitionEpoch }) => partitionEpoch)
      const before = epochs()
      const imports = shards.map((shard) => clients.import(shard, clients.variantOf(backup), clients.patient))
      const results = await system.cluster.clock.settle(Promise.all(imports))
      assert(!results.includes(undefined), 'an import has failed beside others')
      assert.deepEqual(epochs(), before, 'imports have changed an ISR')
    },
  },
}
