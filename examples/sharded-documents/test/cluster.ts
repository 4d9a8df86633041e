import { type ChildProcess, execFile, spawn } from 'node:child_process'
import { once } from 'node:events'
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import { setTimeout as sleep } from 'node:timers/promises'
import { promisify } from 'node:util'
import { silentLogger } from '@quorate/base'
import { freeAddress } from '@quorate/base/testing'
import { connectShards } from '@quorate/shards'
import { openStore } from '@quorate/store'
import { childNodeOptions, eventually, until } from '@quorate/testkit'
import type { Answer, Change, Query } from '../src/documents.ts'
import { metadata } from '../src/metadata.ts'

const source = (name: string) => join(import.meta.dirname, '..', 'src', `${name}.ts`)
export const shard = { topicName: 'books', partitionId: 0 }

/** The controllers and the servers 11 to 13 as processes, with the index `books` of one shard, which only the caller moves. */
export async function openCluster(cwd: string, voters: readonly number[], stack: AsyncDisposableStack) {
  const controllers = await Array.fromAsync(voters, () => freeAddress())
  const servers = await Array.fromAsync([11, 12, 13, 14], () => freeAddress())
  const addresses = { CONTROLLERS: controllers.join(), SERVERS: servers.join() }
  const place = { cwd, env: { ...process.env, NODE_OPTIONS: childNodeOptions, ...addresses } }
  const children = new Map<number, ChildProcess>()
  const lines: string[] = []
  const start = async (id: number) => {
    const args =
      id < 10
        ? [source('controller'), `${id}`]
        : [source('server'), `${id}`, servers[id - 11]!.split(':')[1]!]
    const child = spawn(process.execPath, args, place)
    const from = lines.length
    children.set(id, child)
    for (const input of [child.stdout, child.stderr])
      createInterface(input).on('line', (line) => lines.push(line))
    await eventually(`${id} runs`, () => lines.slice(from).some((line) => line.endsWith(` ${id} runs`)))
  }
  const stop = async (id: number, signal: NodeJS.Signals = 'SIGKILL') => {
    const child = children.get(id)!
    children.delete(id)
    if (child.kill(signal)) await once(child, 'exit')
    return child.exitCode
  }
  stack.defer(async () => void (await Promise.all([...children.keys()].map((id) => stop(id)))))
  await Promise.all([...voters, 11, 12, 13].map(start))
  const peers = Object.fromEntries(controllers.map((address, index) => [index + 1, address]))
  const store = stack.use(await openStore(metadata, { peers, logger: silentLogger }))
  const client = stack.use(connectShards<Change, void, Query, Answer>({ servers }))
  await store.execute.alterBalancer({ topics: ['books', 'many'].map((name) => ({ name, exempt: true })) })
  await store.execute.createIndex({ name: 'books', shards: 1, replicas: 3 })
  await store.barrier()
  const [topic] = store.image.topics.where({ name: 'books' })
  const partition = () => store.image.partitions.get([topic!.topicId, 0])!
  const move = (replicas: number[]) =>
    store.execute.alterPartitionReassignments({
      topics: [{ name: 'books', partitions: [{ partitionIndex: 0, replicas }] }],
    })
  const acknowledged: string[] = []
  return {
    store,
    client,
    children,
    lines,
    start,
    stop,
    partition,
    move,
    wholeCopies: () => lines.filter((line) => line.startsWith('sending a snapshot')).length,
    run: async (name: string, ...args: string[]) =>
      (await promisify(execFile)(process.execPath, [source(name), ...args], place)).stdout,
    async healed() {
      await store.barrier()
      await until(() => partition().isr.length === 3 && partition().replicas.length === 3, {
        timeoutMs: 900_000,
      })
    },
    /** A planned election of the next replica. */
    async elect() {
      const { replicas, leader } = partition()
      const next = replicas[(replicas.indexOf(leader) + 1) % 3]!
      await move([next, ...replicas.filter((id) => id !== next).toReversed()])
      await store.execute.electLeaders({
        election: 'preferred',
        topicPartitions: [{ topic: 'books', partitions: [0] }],
      })
      await until(() => partition().leader === next)
    },
    /** Runs `work` beside callers that write without a pause, or with `pauseMs`. */
    async underWrites(work: () => Promise<unknown>, { callers = 8, pauseMs = 0 } = {}) {
      const figures = { writes: 0, unknown: 0, longestPauseMs: 0 }
      const state = { isOn: true, lastMs: performance.now() }
      const write = async () => {
        const id = crypto.randomUUID()
        try {
          await client.write(shard, { id, text: id.repeat(7) })
          acknowledged.push(id)
          figures.writes += 1
          figures.longestPauseMs = Math.max(
            figures.longestPauseMs,
            Math.round(performance.now() - state.lastMs),
          )
          state.lastMs = performance.now()
        } catch (error) {
          if ((error as { code?: string }).code !== 'SHARD_OUTCOME_UNKNOWN') throw error
          figures.unknown += 1
        }
      }
      const writing = Array.from({ length: callers }, async () => {
        while (state.isOn) await write().then(() => (pauseMs > 0 ? sleep(pauseMs) : undefined))
      })
      await Promise.all([work().finally(() => (state.isOn = false)), ...writing])
      return figures
    },
    /** The acknowledged documents that a read does not find. */
    async lost() {
      const lost: string[] = []
      const ids = acknowledged.values()
      const check = async () => {
        for (const id of ids) if ((await client.read(shard, { id })) !== id.repeat(7)) lost.push(id)
      }
      await Promise.all(Array.from({ length: 200 }, check))
      return lost
    },
  }
}
