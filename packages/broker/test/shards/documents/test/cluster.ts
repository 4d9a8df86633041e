import { type ChildProcess, execFile, spawn } from 'node:child_process'
import { once } from 'node:events'
import { rename, rm, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import { setTimeout as sleep } from 'node:timers/promises'
import { promisify } from 'node:util'
import { silentLogger } from '@quorate/base'
import { freeAddress } from '@quorate/base/testing'
import { openStore } from '@quorate/store'
import { childNodeOptions, eventually, until } from '@quorate/testkit'
import type { Test } from 'tap'
import { metadata } from '../src/metadata.ts'

const source = (name: string) => join(import.meta.dirname, '..', 'src', `${name}.ts`)

/** The controllers from 1 and the servers 11 to 13 as processes, with the index `books`. Unless `isBalanced`, only the test moves its shards. */
export async function openCluster(
  t: Test,
  replicas = 2,
  { shards: count = 2, isBalanced = false, voters = [1, 2, 3] } = {},
) {
  const execArgv = ['--import', join(import.meta.dirname, 'isolation.ts')]
  const controllers = await Array.fromAsync(voters, () => freeAddress())
  const place = {
    cwd: t.testdir(),
    env: { ...process.env, NODE_OPTIONS: childNodeOptions, CONTROLLERS: controllers.join() },
  }
  const children = new Map<number, ChildProcess>()
  const addresses = new Map<number, string>()
  const lines: string[] = []
  /** Resolves when a process prints `text` after this call. */
  const printed = (text: string, from = lines.length) =>
    eventually(text, () => lines.slice(from).some((line) => line.includes(text)), { maxPauseMs: 5 })
  const start = async (id: number, expected = `${id} runs`) => {
    const name = id < 10 ? 'controller' : 'server'
    if (id > 10) addresses.set(id, await freeAddress())
    const port = addresses.get(id)?.split(':')[1] ?? ''
    const child = spawn(process.execPath, [...execArgv, source(name), String(id), port], place)
    children.set(id, child)
    for (const input of [child.stdout, child.stderr])
      createInterface(input).on('line', (line) => lines.push(line))
    await printed(` ${expected}`)
  }
  const stop = async (id: number, signal: NodeJS.Signals = 'SIGKILL') => {
    const child = children.get(id)!
    children.delete(id)
    addresses.delete(id)
    if (child.kill(signal)) await once(child, 'exit')
    return child.exitCode
  }
  t.teardown(async () => {
    if (!t.passing()) console.error(lines.slice(-40).join('\n'))
    await Promise.all([...children.keys()].map((id) => stop(id)))
  })
  await Promise.all([...voters, 11, 12, 13].map((id) => start(id)))
  const peers = Object.fromEntries(controllers.map((address, index) => [index + 1, address]))
  const store = await openStore(metadata, { peers, logger: silentLogger })
  t.teardown(() => store.close())
  await store.execute.alterBalancer({ topics: [{ name: 'books', exempt: !isBalanced }] })
  await store.execute.createIndex({
    name: 'books',
    shards: count,
    replicas,
    maxLagMs: 1_000,
    copyPauseMs: 100,
  })

  let requests = 0
  /** Retries on the next server until one gives a definite response. */
  const request = async (id: string, init: RequestInit = {}) => {
    while (addresses.size > 0) {
      const url = `http://${[...addresses.values()][requests++ % addresses.size]}/books/${id}`
      const reply = await fetch(url, { ...init, signal: AbortSignal.timeout(1_500) })
        .then(async (response) => ({ ok: response.ok, text: await response.text() }))
        .catch(() => undefined)
      if (reply?.ok || reply?.text === 'no such document') return reply.text
      await sleep(50)
    }
    throw new Error('the cluster has stopped')
  }
  const acknowledged = new Map<string, string>()
  const shards = () => [...store.image.partitions]
  return {
    store,
    children,
    acknowledged,
    start,
    stop,
    printed,
    shards,
    servers: () => [...addresses.keys()],
    wipe: (id: number) => rm(join(place.cwd, `data-${id}`), { recursive: true }),
    moveDisk: (from: number, to: number) =>
      rename(join(place.cwd, `data-${from}`), join(place.cwd, `data-${to}`)),
    isolate: (id: number) => writeFile(join(place.cwd, 'isolated'), addresses.get(id)!.split(':')[1]!),
    admin: async (...args: string[]) =>
      (await promisify(execFile)(process.execPath, [source('admin'), ...args], place)).stdout,
    move: async (partitionIndex: number, replicas: number[] | null) => {
      const topics = [{ name: 'books', partitions: [{ partitionIndex, replicas }] }]
      await store.execute.alterPartitionReassignments({ topics })
    },
    /** Resolves when every move has ended, and every replica is in sync. */
    healed: async () => {
      await store.barrier()
      await until(() =>
        shards().every(
          ({ isr, replicas, removingReplicas }) =>
            isr.length === replicas.length && removingReplicas.length === 0,
        ),
      )
    },
    async write(id: string) {
      const body = `text of ${id}`
      await request(id, { method: 'PUT', body })
      acknowledged.set(id, body)
    },
    async lost() {
      const ids: string[] = []
      for (const [id, text] of new Map(acknowledged)) if ((await request(id)) !== text) ids.push(id)
      return ids
    },
  }
}
