import { seededRandom } from '@quorate/base/testing'
import t from 'tap'
import { noReach } from '../../src/reach.ts'
import { survive } from '../../src/records/power-cuts.ts'

interface Replicas {
  readonly isr: readonly number[]
  readonly eligibleLeaderReplicas: readonly number[]
}

/**
 * Cuts the power twice. Brokers 101 and 102 have the partition in their ISR at first, and 101 stays away. The partition is `between`
 * before the second cut, and has no leader after it.
 */
async function cutTwice(between: Replicas): Promise<number> {
  const states = [{ isr: [101, 102], leader: 101 }, between, { ...between, leader: -1 }]
  const reach = noReach()
  const partition = () => ({ topicId: 't', partitionId: 0, ...states[reach.powerCuts] })
  const partitions = { get: partition, [Symbol.iterator]: () => [partition()].values() }
  const nodes = [101, 102, 103].map((id) => ({ id, kill() {}, async start() {} }))
  const members = new Map(nodes.map(({ id }) => [id, { disk: { doubted: new Set() } }]))
  await survive({
    options: { fetchTimeoutMs: 2_000, monitor: { reach } },
    cluster: { sessionTimeoutMs: 9_000, history: { image: { partitions } } },
    disks: { members, minInsyncReplicas: 1 },
    stage: { nodes, run: async (_: number, done?: () => boolean) => done?.(), traceFault() {} },
    random: Object.assign(seededRandom(1), { chance: () => true, shuffled: (all: unknown[]) => all }),
  } as never)
  return reach.partitionsResumed
}

t.test('a replica that has left the ISR between two power cuts need not lead', async (t) => {
  t.equal(await cutTwice({ isr: [101], eligibleLeaderReplicas: [] }), 0)
})

t.test('a replica that has stayed in the ISR or eligible must lead', async (t) => {
  const violation = { message: /^intact in-sync replicas lead after a power cut/ }
  await t.rejects(cutTwice({ isr: [101, 102], eligibleLeaderReplicas: [] }), violation)
  await t.rejects(cutTwice({ isr: [], eligibleLeaderReplicas: [101, 102] }), violation)
})
