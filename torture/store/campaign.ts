import { join } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import { freeAddresses } from '@quorate/example-raft-kv/cluster'
import { Process } from '@quorate/testkit'
import type { CampaignOptions } from '../campaign/options.ts'
import { type Cluster, type FaultCounts, injectFaults } from '../campaign/faults.ts'
import { seededRandom } from '../random.ts'
import { type Call, runClients } from './clients.ts'
import { judge, type Violation } from './judge.ts'
import { type EngineAddress, failAgain, startEngine } from './engines.ts'
import { callNode, type NodeProcess } from './node-process.ts'
import type { Everything } from './protocol.ts'

/** Milliseconds in which every call must be settled: the default of stores, for the default times of a quorum. */
const commandTimeoutMs = 4_000

/** What came of it. */
export interface Result extends FaultCounts {
  /** How often the engine that keeps the log was broken. */
  readonly engineFailures: number
  readonly calls: readonly Call[]
  readonly violations: readonly Violation[]
}

/**
 * Runs a store as processes on this machine's disk, breaks them while clients call commands at every node, and judges. Where an engine
 * keeps the log, that is broken too.
 */
export async function runCampaign(options: CampaignOptions & { readonly keys?: number }): Promise<Result> {
  const { nodes: count, minutes, seed, directory, keys = 6, log = 'quorum' } = options
  const random = seededRandom(seed)
  await using engine =
    log === 'quorum' ? undefined : await startEngine(log as EngineAddress['kind'], directory)
  const nodes = await makeNodes(count, directory, engine?.address)
  try {
    await Promise.all(nodes.map((node) => node.start()))
    const signal = AbortSignal.timeout(minutes * 60_000)
    const [calls, faults, engineFailures] = await Promise.all([
      runClients({ nodes, keys, random, signal }),
      injectFaults(clusterOf(nodes, engine === undefined), seededRandom(random.seed()), signal),
      engine === undefined ? 0 : failAgain(engine, seededRandom(random.seed()), signal),
    ])
    const final = await Promise.all(nodes.map(readAll))
    const violations = judge(calls, final, commandTimeoutMs)
    return { ...faults, engineFailures, calls, violations }
  } finally {
    await Promise.all(nodes.map((node) => node.kill('SIGKILL')))
  }
}

async function makeNodes(
  count: number,
  directory: string,
  engine: EngineAddress | undefined,
): Promise<readonly NodeProcess[]> {
  const ids = Array.from({ length: count }, (_, index) => index + 1)
  const peers = Object.fromEntries([...(await freeAddresses(ids))].map(([id, { raft }]) => [id, raft]))
  return ids.map((id): NodeProcess => {
    const home = join(directory, `node-${id}`)
    const place = engine === undefined ? { path: join(home, 'store'), id, peers } : { engine }
    return new Process(join(import.meta.dirname, 'node.ts'), home, { task: { id, place, commandTimeoutMs } })
  })
}

function clusterOf(nodes: readonly NodeProcess[], isQuorum: boolean): Cluster<NodeProcess> {
  const transfer = async (leader: NodeProcess): Promise<void> => {
    await callNode(leader, 'transfer')
  }
  return {
    nodes,
    async findLeader() {
      for (;;) {
        const replies = await Promise.all(nodes.map((node) => callNode(node, 'leads')))
        const leader = nodes[replies.findIndex((reply) => reply?.answer === true)]
        if (leader !== undefined) return leader
        await delay(20)
      }
    },
    ...(isQuorum ? { transfer } : {}),
  }
}

/** Reads everything once all nodes run again. @throws if it cannot be read */
async function readAll(node: NodeProcess): Promise<Everything> {
  const reply = await callNode(node, 'everything')
  if (reply?.outcome !== 'done')
    throw new Error(`the store is running, but node ${node.task!.id} cannot read: ${reply?.code}`)
  return reply.answer as Everything
}
