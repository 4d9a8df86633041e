/** Runs three nodes, and kills itself when the first of them reaches a step of their one purge. */
import { sleep, systemClock } from '@quorate/base'
import { createLog, openLog } from '@quorate/log'
import { until } from '@quorate/testkit'
import { memoryNetwork } from '@quorate/transport-memory'
import { nodeOf } from '../../../src/api/node-of.ts'
import { openStore } from '../../../src/index.ts'
import { killAt, wrap } from '../../support/kill-purge.ts'
import { forgetting, people } from '../../support/people.ts'
import { plant, planted } from '../../support/planted-text.ts'

const [path, step] = process.argv.slice(2)
const at = killAt(step)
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
