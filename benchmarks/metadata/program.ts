import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { mkdtemp, rm } from 'node:fs/promises'
import { join } from 'node:path'
import { connectStore } from '@quorate/store'
import { terminate } from '@quorate/testkit'
import { freeAddresses } from '../quorum/go-peer.ts'
import { median } from '../table.ts'
import type { Row } from '../table.ts'
import { commandTimeoutMs, controller, createTopics } from './cluster.ts'
import { atMost } from './image.ts'
import { formatNode, program, startNode } from './node-process.ts'

/** The program, as one node that is controller and broker: how it starts, and how its partitions are described. */
export async function* programRows(runs: number): AsyncIterable<Row> {
  // On the disk that the repository is on: the system's temporary directory may be memory.
  const directory = await mkdtemp(join(import.meta.dirname, '..', 'node_modules', '.metadata-'))
  const [address = ''] = await freeAddresses(1)
  const [host, port] = address.split(':')
  const config = await formatNode(directory, {
    nodeId: 1,
    roles: ['controller', 'broker'],
    listener: { host, port: Number(port) },
    controllers: [{ id: 1, address }],
  })
  let node = await startNode(config)
  try {
    await using client = connectStore(controller, { peers: { 1: address }, commandTimeoutMs })
    await createTopics(client, 42_000, { replicationFactor: 1 })
    for (const [ending, signal] of [
      ['killed', 'SIGKILL'],
      ['stopped', 'SIGTERM'],
    ] as const) {
      const startsMs: number[] = []
      for (let run = 0; run < runs; run += 1) {
        await terminate(node, signal)
        const startMs = performance.now()
        node = await startNode(config)
        startsMs.push(performance.now() - startMs)
      }
      const row = `one node with both roles and 420,000 partitions is ready after it was ${ending}`
      yield { row, value: median(startsMs) / 1_000, unit: 's', ...atMost(3) }
    }
    const fewMB = yield* describingRows(address, '420,000', runs)
    await createTopics(client, 100_000, { replicationFactor: 1, first: 42_000 })
    const manyMB = yield* describingRows(address, '1,000,000', runs)
    const memory = { row: 'describe partitions --json of 1,000,000, memory', value: manyMB, unit: 'MB' }
    yield { ...memory, peer: 'at 420,000', peerValue: fewMB, target: 1.2, promise: 'at most' }
  } finally {
    await terminate(node, 'SIGKILL')
    await rm(directory, { recursive: true })
  }
}

/** @returns how much memory the program has had at most, in megabytes */
async function* describingRows(
  address: string,
  partitions: string,
  runs: number,
): AsyncGenerator<Row, number, undefined> {
  const described: Described[] = []
  for (let run = 0; run < runs; run += 1) described.push(await describePartitions(address))
  const row = `describe partitions --json of ${partitions}`
  const middle = (field: keyof Described): number => median(described.map((one) => one[field]))
  yield { row: `${row}, first line`, value: middle('firstMs') / 1_000, unit: 's', ...atMost(1) }
  yield { row: `${row}, all`, value: middle('allMs') / 1_000, unit: 's', ...atMost(30) }
  return middle('peakBytes') / 1e6
}

interface Described {
  readonly firstMs: number
  readonly allMs: number
  readonly peakBytes: number
}

/** Describes all partitions, and reads what is printed as fast as it comes. */
async function describePartitions(address: string): Promise<Described> {
  const startMs = performance.now()
  const args = ['describe', 'partitions', '--json', '--bootstrap', address]
  // It says on its way out how much memory it has had.
  const peak = join(import.meta.dirname, 'peak-memory.ts')
  const child = spawn(process.execPath, ['--import', peak, program, ...args], {
    stdio: ['ignore', 'pipe', 'inherit', 'pipe'],
  })
  let [firstMs, peakBytes] = [0, 0]
  child.stdio[3]!.on('data', (bytes) => (peakBytes = Number(bytes)))
  child.stdout!.on('data', () => (firstMs ||= performance.now() - startMs))
  await once(child, 'close')
  return { firstMs, allMs: performance.now() - startMs, peakBytes }
}
