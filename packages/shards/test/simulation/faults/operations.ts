import { sleep } from '@quorate/base'
import { crashServers } from '../../../../broker/test/shards/simulation/faults/crashes.ts'
import type { Faults } from '../../../../broker/test/shards/simulation/faults/fault.ts'
import { endHangLater } from '../../../../broker/test/shards/simulation/faults/hangs.ts'
import { keyOf } from '../../../src/format/keys.ts'
import { type Context, ids } from '../context.ts'
import { addShard, replaceTopic } from '../topics.ts'

const maxShards = 5

/** Imports an export into an unwritten shard, in a race with other imports or with the load, or alone. */
async function restore({ system, clients, random }: Context, target: number): Promise<void> {
  const backup = await clients.export(random.pick(clients.shards))
  const isBesideLoad = random.chance(0.4)
  if (isBesideLoad) clients.shards.push(target)
  if (backup !== undefined && backup.marks.length > 0) {
    const imports = Array.from({ length: random.pick([1, 1, 2, 3]) }, async (_, index) => {
      await sleep(system.cluster.clock, random.between(0, 100))
      await clients.import(
        target,
        index === 0 && random.chance(0.5) && !system.hasTables ? backup : clients.variantOf(backup, target),
      )
    })
    if (isBesideLoad)
      imports.push(sleep(system.cluster.clock, random.between(0, 150)).then(() => clients.send(target, 2)))
    await Promise.all(imports)
  }
  if (!isBesideLoad) clients.shards.push(target)
}

/** It counts as pending also between its requests, or the seed could end before its last import begins. */
function beginRestore(context: Context, target: number): void {
  const history = context.clients.historyOf(target)
  history.pending += 1
  void context.run.watch(restore(context, target)).then(() => (history.pending -= 1))
}

/** A definition has all its shards from the start. */
function restoreUnused(context: Context): void {
  const { system, clients } = context
  const isUnused = (shard: number): boolean =>
    !clients.shards.includes(shard) && !clients.historyOf(shard).isReserved
  const target = [...system.names.keys()].find(isUnused)
  if (target === undefined) return
  clients.historyOf(target).isReserved = true
  beginRestore(context, target)
}

/** What operators and the controllers do beside the load. */
export const operations: Faults<Context> = {
  /** With small limits, there are more of them than places. */
  exportShards({ clients, random }) {
    for (let left = random.pick([1, 1, 5]); left > 0; left--) void clients.export(random.pick(clients.shards))
  },
  async importIntoNewShard(context) {
    if (context.system.hasTables) return restoreUnused(context)
    if (context.system.names.length >= maxShards) return
    const target = await addShard(context, context.system.topicName, context.someServers())
    if (target !== undefined) beginRestore(context, target)
  },
  replaceTopic,
  burst: ({ clients, random }) => clients.send(random.pick(clients.shards), random.pick([20, 50, 120])),
  async killController({ run, system: { cluster }, random }) {
    const id = cluster.active
    if (id === undefined) return
    await cluster.kill(id)
    await run.pass(random.between(0, 1_000))
    await cluster.start(id)
    await run.until('the controllers elect no leader', () => cluster.active !== undefined)
    // The simulation reads the metadata from the controllers' images.
    await run.settle(cluster.process(id).store.barrier())
  },
  /** The servers die before they have created the new replicas, or just after. */
  async crashDuringCreation(context) {
    const { run, system, machines, random, observer } = context
    if (random.chance(0.5)) return
    for (const { disturbances } of system.storages.values())
      if (random.chance(0.9)) endHangLater(context, disturbances.hang(undefined, 'open'))
    await replaceTopic(context)
    await run.pass(random.between(0, random.pick([0, 300])))
    await crashServers(context)
    const key = keyOf(system.partitionOf({ topicName: system.passingTopic, partitionId: 0 })!)
    if (!system.disks.values().some(({ replicas }) => replicas.has(key)))
      observer.count('crashes of all servers before a new shard is created')
    for (const id of random.shuffled(ids)) await machines.start(id)
  },
}
