import assert from 'node:assert/strict'
import { setTimeout as sleep } from 'node:timers/promises'
import { silentLogger } from '@quorate/base'
import { freeAddress } from '@quorate/base/testing'
import { controller } from '@quorate/controller'
import { openStore } from '@quorate/store'
import { Process, until } from '@quorate/testkit'
import { connectDefinition } from '../../../src/index.ts'
import { service } from './definition.ts'
import type { operations, Task } from './server.ts'

export const ids = [11, 12, 13]

interface Options {
  readonly minFreeBytes?: number
  /** With it, the servers' definition has events. */
  readonly keepEventsMs?: number
  readonly execArgv?: string[]
  /** The folder with the `server.ts` that the servers run first. */
  readonly folder?: string
}

/** Three servers in processes, with default timeouts. The controller and the client run in this one. */
export async function deploy(root: string, stack: AsyncDisposableStack, options: Options = {}) {
  const { minFreeBytes = 1_000_000, keepEventsMs, execArgv = [], folder = import.meta.dirname } = options
  const peers = { 1: await freeAddress() }
  const path = `${root}/controller`
  const voter = stack.use(await openStore(controller, { id: 1, peers, path, logger: silentLogger }))
  await voter.execute.beginCluster({ clusterId: 'counts' })
  const servers = new Map<number, Process<typeof operations, Task>>()
  const create = (from: string, task: Task) =>
    servers.set(
      task.id,
      stack.use(new Process(`${from}/server.ts`, `${root}/${task.id}`, { task, execArgv })),
    )
  for (const id of ids) {
    const task = { id, peers, listen: await freeAddress(), path: `${root}/disk-${id}`, minFreeBytes }
    create(folder, { ...task, keepEventsMs })
  }
  await Promise.all(ids.map((id) => servers.get(id)!.start()))
  await voter.execute.createTopics({ topics: [service.topic] })
  const client = stack.use(
    connectDefinition(service, { servers: ids.map((id) => servers.get(id)!.task!.listen) }),
  )
  const partitions = () => [...voter.image.partitions]
  const healed = () => until(() => partitions().every(({ isr }) => isr.length === 3), { timeoutMs: 120_000 })

  /** A planned election of another replica. */
  async function elect(partitionIndex: number) {
    const { replicas, leader } = partitions()[partitionIndex]!
    const order = [...replicas.filter((id) => id !== leader), leader]
    const name = service.topic.name
    await voter.execute.alterPartitionReassignments({
      topics: [{ name, partitions: [{ partitionIndex, replicas: order }] }],
    })
    await voter.execute.electLeaders({
      election: 'preferred',
      topicPartitions: [{ topic: name, partitions: [partitionIndex] }],
    })
    await healed()
  }

  const keys = Array.from({ length: 12 }, (_, index) => `counter-${index}`)
  const acknowledged = new Map(keys.map((key) => [key, { certain: 0, unknown: 0 }]))

  /** Increments counters on all shards until `work` ends, and then checks each. */
  async function underWrites(work: () => Promise<unknown>, pauseMs = 0, clients = [client]) {
    const seen = { increments: 0, errors: {} as Record<string, number>, longestMs: 0 }
    const state = { isOn: true }
    const callers = keys.map(async (key, index) => {
      for (const counts = acknowledged.get(key)!; state.isOn; await sleep(pauseMs)) {
        const startMs = performance.now()
        const code = await clients[index % clients.length]!.execute.add(key).then(
          () => undefined,
          (error) => error.code as string,
        )
        seen.longestMs = Math.max(seen.longestMs, Math.round(performance.now() - startMs))
        if (code === undefined) [counts.certain, seen.increments] = [counts.certain + 1, seen.increments + 1]
        else seen.errors[code] = (seen.errors[code] ?? 0) + 1
        if (code === 'SHARD_OUTCOME_UNKNOWN') counts.unknown += 1
      }
    })
    await work().finally(() => (state.isOn = false))
    await Promise.all(callers)
    for (const [key, { certain, unknown }] of acknowledged) {
      const count = await client.read.count(key)
      assert(count >= certain && count <= certain + unknown, `${key} is ${count} after ${certain} increments`)
    }
    return seen
  }

  /** Restarts a server with the code in the folder `from`. */
  async function replace(
    id: number,
    signal: 'SIGKILL' | 'SIGTERM',
    from = import.meta.dirname,
    more: Partial<Task> = {},
  ) {
    await servers.get(id)!.kill(signal)
    create(from, { ...servers.get(id)!.task!, ...more })
    await servers.get(id)!.start()
    await healed()
  }

  /** Planned elections, a rolling restart, and killed leaders. */
  async function disturb(elections: number, kills: number) {
    for (let count = 0; count < elections; count++) await elect(count % 3).then(() => sleep(100))
    for (const id of ids) await replace(id, 'SIGTERM')
    for (let count = 0; count < kills; count++)
      await replace(partitions()[count % 3]!.leader, 'SIGKILL').then(() => sleep(500))
  }

  return { voter, servers, client, partitions, healed, underWrites, elect, replace, disturb }
}
