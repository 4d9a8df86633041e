import { KeyValueClient } from '@quorate/example-raft-kv/client'
import { findLeader, makeNodes, type NodeProcess } from '@quorate/example-raft-kv/cluster'
import type { CampaignOptions } from '../campaign/options.ts'
import { type Cluster, type FaultCounts, injectFaults } from '../campaign/faults.ts'
import { countOutcomes, type Operation } from '../campaign/history.ts'
import { seededRandom } from '../random.ts'
import { runClients } from './clients.ts'
import { type FinalState, judge, type Violation } from './judge.ts'

/** What a campaign needs. */
export interface QuorumOptions extends CampaignOptions {
  readonly pipelined?: boolean
  readonly keys?: number
  readonly clientsPerKey?: number
}

/** What came of it. */
export interface Result extends FaultCounts {
  readonly operations: number
  readonly outcomes: Readonly<Record<Operation['outcome'], number>>
  /** Longest time without an executed operation, in milliseconds. */
  readonly longestGapMs: number
  readonly violations: readonly Violation[]
}

/** Runs nodes as processes on this machine's disk, breaks them while clients work, and judges what the clients saw. */
export async function runCampaign(options: QuorumOptions): Promise<Result> {
  const { nodes: count, minutes, seed, directory, keys = 6, clientsPerKey = 3 } = options
  const random = seededRandom(seed)
  const nodes = await makeNodes(count, directory, options.pipelined === true ? ['--pipelined'] : [])
  try {
    await Promise.all(nodes.map((node) => node.start()))
    await findLeader(nodes)
    const addresses = nodes.map(({ http }) => http)
    const signal = AbortSignal.timeout(minutes * 60_000)
    const [history, faults] = await Promise.all([
      runClients({ addresses, keys, clientsPerKey, random, signal }),
      injectFaults(clusterOf(nodes), seededRandom(random.seed()), signal),
    ])
    const final = await readAll(addresses, new Set(history.map(({ key }) => key)))
    const violations = judge(history, final)
    return {
      ...faults,
      operations: history.length,
      outcomes: countOutcomes(history),
      longestGapMs: longestGapMs(history),
      violations,
    }
  } finally {
    await Promise.all(nodes.map((node) => node.kill('SIGKILL')))
  }
}

function clusterOf(nodes: readonly NodeProcess[]): Cluster<NodeProcess> {
  return {
    nodes,
    findLeader: () => findLeader(nodes),
    async transfer({ http }) {
      await fetch(`http://${http}/transfer`, { method: 'POST' }).catch(() => undefined)
    },
  }
}

/** Reads every key once all nodes run again. @throws if one cannot be read */
async function readAll(addresses: readonly string[], keys: ReadonlySet<string>): Promise<FinalState> {
  const final = new Map<string, { value: string; revision: number } | undefined>()
  const left = keys.values()
  const read = async (): Promise<void> => {
    const client = new KeyValueClient({ addresses, callTimeoutMs: 30_000 })
    for (const key of left) {
      const outcome = await client.get(key)
      if (outcome.is !== 'done')
        throw new Error(`the quorum is running, but cannot read ${key}: ${outcome.is}`)
      const { value = '', revision } = outcome
      final.set(key, revision === undefined ? undefined : { value, revision })
    }
    client.close()
  }
  await Promise.all(Array.from({ length: 16 }, read))
  return final
}

function longestGapMs(history: readonly Operation[]): number {
  let [last, longest] = [Infinity, 0]
  for (const { outcome, returnedMs } of history) {
    if (outcome !== 'done' || returnedMs === undefined) continue
    longest = Math.max(longest, returnedMs - last)
    last = returnedMs
  }
  return longest
}
