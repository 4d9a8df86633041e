// A broker left directly after its return. Its leaders backed off after each request of rejected ISR changes, while their producers waited.
import { setImmediate as turn } from 'node:timers/promises'
import { silentLogger, systemClock } from '@quorate/base'
import t from 'tap'
import { InSyncSets } from '../../src/isr/in-sync-sets.ts'

interface Request {
  topics: [{ topicId: string; partitions: object[] }]
}

/** The partitions that are sent before the first backoff, and between that and the second. */
async function sentBetweenBackoffs(
  count: number,
  error: string,
  { proposesAgain = false, acceptsAt = -1, delays = [] as number[] } = {},
) {
  const pending = new Set(Array.from({ length: count }, (_, id) => id))
  let sent = 0
  let resume = () => {}
  const alterPartition = async ({ topics: [{ topicId, partitions }] }: Request) => {
    sent += partitions.length
    if (error === 'RPC_TIMEOUT' && sent === acceptsAt) return { topics: [] }
    if (error === 'RPC_TIMEOUT' || sent > 3 * count) throw new Error(error)
    return { topics: [{ topicId, partitions: partitions.map((partition) => ({ ...partition, error })) }] }
  }
  const sets = new InSyncSets({
    brokerId: 1,
    brokerEpoch: () => 1,
    proposer: () => ({
      proposal: (name) =>
        pending.has(name.partitionId)
          ? { ...name, leaderEpoch: 0, partitionEpoch: 0, newIsr: [] }
          : undefined,
      rejected: ({ partitionId }) => void (proposesAgain || pending.delete(partitionId)),
    }),
    store: { attempt: { alterPartition } as never },
    clock: {
      ...systemClock,
      setTimer(delayMs, callback) {
        delays.push(delayMs)
        resume = callback
        return () => {}
      },
    },
    random: () => 0.5,
    logger: silentLogger,
    retryBackoff: { minMs: 100, maxMs: 1_000 },
  })
  for (const partitionId of pending) sets.submit({ topicId: 'topic', partitionId })
  sets.start()
  await turn()
  const first = sent
  resume()
  await turn()
  await sets.close()
  return [first, sent - first]
}

t.test('rejected ISR changes do not delay those that have not been sent', async (t) => {
  t.strictSame(await sentBetweenBackoffs(5_500, 'INELIGIBLE_REPLICA'), [5_500, 0])
})

t.test('a leader backs off before it repeats them all', async (t) => {
  for (const count of [3, 5_000])
    t.strictSame(await sentBetweenBackoffs(count, 'INELIGIBLE_REPLICA', { proposesAgain: true }), [
      count,
      count,
    ])
})

t.test('a leader backs off after each failed request', async (t) => {
  t.strictSame(await sentBetweenBackoffs(5_000, 'RPC_TIMEOUT'), [1_000, 1_000])
})

t.test('an accepted request resets the backoff', async (t) => {
  const delays: number[] = []
  t.strictSame(await sentBetweenBackoffs(5_000, 'RPC_TIMEOUT', { acceptsAt: 2_000, delays }), [1_000, 2_000])
  t.strictSame(delays, [delays[0], delays[0]])
})
