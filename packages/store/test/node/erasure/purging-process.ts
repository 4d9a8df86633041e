/** Runs three nodes, and kills itself when the first of them reaches a step of their one purge. */
import { sleep, systemClock } from '@quorate/base'
import { createLog, openLog } from '@quorate/log'
import { until } from '@quorate/testkit'
import { memoryNetwork } from '@quorate/transport-memory'
import { nodeOf } from '../../../src/api/node-of.ts'
import { openStore } from '../../../src/index.ts'
import { Replica } from '../../../src/node/replica/replica.ts'
import type { Any } from '../../../src/schema/definition/any.ts'
import { forgetting, people } from '../../support/people.ts'
import { plant, planted } from '../../support/planted-text.ts'

const [path, step] = process.argv.slice(2)
const at = (name: string, isReached = true): unknown =>
  name === step && isReached && process.kill(process.pid, 'SIGKILL')

function wrap(prototype: Any, method: string, around: (self: Any, run: () => Any) => unknown): void {
  const original = prototype[method]
  prototype[method] = function (this: unknown, ...given: unknown[]) {
    return around(this, () => original.apply(this, given))
  }
}

wrap(Replica.prototype, 'apply', ({ history, purge }: Replica, run) => {
  at('copying', (history?.generations?.next?.copied ?? 0) > 0)
  at('reporting', purge?.ready?.done[0] !== undefined)
  return run()
})
wrap(Replica.prototype, 'apply', (replica: Replica, run) => {
  run()
  at('begun', replica.purge?.next !== undefined)
  at('switched', replica.purge?.ready !== undefined)
})
const samplePath = `${path}/../sample-${step}`
await createLog({ path: samplePath })
await using sample = await openLog({ path: samplePath })
wrap(Object.getPrototypeOf(sample), 'setStartOffset', (_, run) => (at('snapshots deleted'), run()))
wrap(Object.getPrototypeOf(sample), 'compact', async (_, run) => {
  at('log trimmed')
  await Promise.all([run(), sleep(systemClock, 3).then(() => at('compacting'))])
  at('compacted')
})

const [network, peers] = [memoryNetwork(), { 1: 'one', 2: 'two', 3: 'three' }]
const options = {
  peers,
  history: 'permanent',
  commandTimeoutMs: 30_000,
  raft: { electionTimeoutMs: 150, fetchTimeoutMs: 500, fetchMaxWaitMs: 50 },
} as const
const nodes = await Promise.all(
  [1, 2, 3].map((id) =>
    openStore(people, { ...options, id, path: `${path}/${id}`, transport: network.transport(`node ${id}`) }),
  ),
)
const store = nodes[0]!
if (step === 'erased') {
  await plant(store, 2_000)
  for (const node of nodes) await node.barrier().then(() => node.snapshot())
  await store.execute.forget(...forgetting(planted.tag))
  at('erased')
}
if (step === 'begun') await store.purge()
await until(() => nodeOf(store, 'test').replicated().purge?.ready?.done.length === 3, { timeoutMs: 30_000 })
at('done')
process.exit(1)
