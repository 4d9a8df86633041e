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

/** Three servers in processes, with default timeouts. The controller and the client run in this one. */
export async function deploy(root: string, stack: AsyncDisposableStack, minFreeBytes = 1_000_000) {
  const peers = { 1: await freeAddress() }
  const path = `${root}/controller`
  const voter = stack.use(await openStore(controller, { id: 1, peers, path, logger: silentLogger }))
  await voter.execute.beginCluster({ clusterId: 'counts' })
  const servers = new Map<number, Process<typeof operations, Task>>()
  for (const id of ids) {
    const task = { id, peers, listen: await freeAddress(), path: `${root}/disk-${id}`, minFreeBytes }
    servers.set(id, stack.use(new Process(`${import.meta.dirname}/server.ts`, `${root}/${id}`, { task })))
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
  async function underWrites(work: () => Promise<unknown>, pauseMs = 0) {
    const seen = { increments: 0, errors: {} as Record<string, number>, longestMs: 0 }
    const state = { isOn: true }
    const callers = keys.map(async (key) => {
      for (const counts = acknowledged.get(key)!; state.isOn; await sleep(pauseMs)) {
        const startMs = performance.now()
        const code = await client.execute.add(key).then(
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

  async function restart(id: number, signal: 'SIGKILL' | 'SIGTERM') {
    await servers.get(id)!.kill(signal)
    await servers.get(id)!.start()
    await healed()
  }

  /** Planned elections, a rolling restart, and killed leaders. */
  async function disturb(elections: number, kills: number) {
    for (let count = 0; count < elections; count++) await elect(count % 3).then(() => sleep(100))
    for (const id of ids) await restart(id, 'SIGTERM')
    for (let count = 0; count < kills; count++)
      await restart(partitions()[count % 3]!.leader, 'SIGKILL').then(() => sleep(500))
  }

  return { voter, servers, client, partitions, healed, underWrites, disturb }
}
