/** A thread that injects one bug and runs seeds until one breaks a rule. */
import { setImmediate } from 'node:timers/promises'
import { parentPort, workerData } from 'node:worker_threads'
import { plantedBugs } from './catalogue.ts'
import { plant } from './plant.ts'

/** The input of the thread. */
export interface SearchRequest {
  readonly bug: string
  readonly firstSeed: number
  readonly seeds: number
}

/** Its result: the seed that found the bug and the broken rule; nothing if no seed did. */
export interface SearchResult {
  readonly seed?: number
  readonly message?: string
}

/** The application that exposes the bugs of a package. */
const applicationOf = {
  raft: 'registers',
  transport: 'registers',
  'transport-tcp': 'bursts',
  store: 'stores',
  coordination: 'instances',
  controller: 'brokers',
  broker: 'brokers',
  kafka: 'transactions',
} as const

const { bug: name, firstSeed, seeds } = workerData as SearchRequest
const bug = plantedBugs.find((bug) => bug.name === name)
if (bug === undefined) throw new Error(`no planted bug is called ${name}`)
plant(bug)
// Imported only now, because modules loaded before the injection do not have the bug.
const { runSeed } = await import('../runs/run.ts')
// oxlint-disable-next-line unicorn/require-post-message-target-origin -- a thread has no origin
parentPort?.postMessage(await search())

async function search(): Promise<SearchResult> {
  const application = bug?.application ?? applicationOf[bug?.package ?? 'raft']
  for (let seed = firstSeed; seed < firstSeed + seeds; seed += 1) {
    const result = await runSeed(seed, application)
    if ('message' in result) return result
    // The targets of weak references stay alive until the event loop turns.
    await setImmediate()
  }
  return {}
}
