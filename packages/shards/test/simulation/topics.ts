import assert from 'node:assert/strict'
import { type Context, repair } from './context.ts'
import type { Profile } from './profile.ts'

/** Unlike the first topic, it is also deleted, and may have fewer than three replicas. With tables, the first topic is the only one. */
const firstOf = ({ system }: Context) => ({ topicName: system.passingTopic, partitionId: 0 })

export function configsOf({ minimum, mayLose }: Profile) {
  return [
    { name: 'min.insync.replicas', value: String(minimum) },
    { name: 'unclean.leader.election.enable', value: String(mayLose) },
  ]
}

/** Repeats a command until it has had its effect. The controller refuses servers that are down, so a failure ends the faults. */
async function insist(
  context: Context,
  command: () => Promise<unknown>,
  isDone: () => boolean,
): Promise<void> {
  for (let attempt = 0; attempt < 20; attempt++) {
    await context.run.settle(command())
    if (isDone()) return
    await repair(context)
    await context.run.pass(500)
  }
  assert.fail('stall: the controller refuses to change a topic')
}

/** Creates the second topic, or creates it again. @returns the number of its first shard */
export async function createTopic(context: Context, brokerIds: number[], count = 1): Promise<number> {
  const { system, profile } = context
  const assignments = Array.from({ length: count }, (_, partitionIndex) => ({ partitionIndex, brokerIds }))
  const topics = [{ name: context.system.passingTopic, assignments, configs: configsOf(profile) }]
  await insist(
    context,
    () => system.execute.createTopics({ topics }),
    () => system.partitionOf(firstOf(context)) !== undefined,
  )
  context.clients.era += context.clients.era % 2
  context.clients.createdMs = system.cluster.clock.now()
  if (shardsOf(context, context.system.passingTopic).length === 0)
    system.names.push(
      ...assignments.map((_, partitionId) => ({ topicName: context.system.passingTopic, partitionId })),
    )
  return shardsOf(context, context.system.passingTopic)[0]!
}

/** @returns the number of the new shard, unless the faults have prevented it */
export async function addShard(
  context: Context,
  topicName: string,
  brokerIds: number[],
): Promise<number | undefined> {
  const { run, system } = context
  const name = { topicName, partitionId: shardsOf(context, topicName).length }
  const topic = { name: topicName, count: name.partitionId + 1, assignments: [{ brokerIds }] }
  await run.settle(system.execute.createPartitions({ topics: [topic] }))
  return system.partitionOf(name) && system.names.push(name) - 1
}

/** Deletes the second topic beside its requests, and checks their histories. */
export async function deleteTopic(context: Context): Promise<void> {
  const { run, system, clients, profile } = context
  const shards = shardsOf(context, context.system.passingTopic)
  clients.era += 1
  const topics = [{ topicId: system.partitionOf(firstOf(context))!.topicId }]
  await insist(
    context,
    () => system.execute.deleteTopics({ topics }),
    () => system.partitionOf(firstOf(context)) === undefined,
  )
  clients.shards = clients.shards.filter((shard) => !shards.includes(shard))
  for (const shard of shards) {
    const history = clients.historyOf(shard)
    // A client would repeat them in the next topic of that name.
    await run.until('requests to a deleted topic do not end', () => history.pending === 0)
    history.checkIntegrity([], profile.hasTables && profile.mayLose)
    if (!profile.mayLose) history.checkLinearizable(history.observed)
    clients.forget(shard)
  }
}

/** Gives the load a new second topic. The clients keep their routes to the old one. */
export async function replaceTopic(context: Context): Promise<void> {
  const { run, system, clients, profile, someServers } = context
  const count = shardsOf(context, context.system.passingTopic).length
  if (count > 0) await deleteTopic(context)
  // A server that has not heard of the deletion would serve those routes.
  const isForgotten = (): boolean =>
    [...system.servers.keys()].every(
      (machine) => !system.partitionOf(firstOf(context), system.cluster.process(machine).store.image),
    )
  if (!(await run.within(2_000, isForgotten))) await repair(context)
  await run.until('a server does not learn of a deletion', isForgotten)
  await createTopic(context, someServers().slice(0, profile.replicas), count || 1)
  // With tables, the others await imports.
  clients.shards.push(...shardsOf(context, system.passingTopic).slice(0, profile.hasTables ? -2 : Infinity))
}

function shardsOf({ system }: Context, topic: string): number[] {
  return system.names.flatMap(({ topicName }, shard) => (topicName === topic ? shard : []))
}
