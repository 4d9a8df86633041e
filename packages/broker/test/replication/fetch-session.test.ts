import { silentLogger, systemClock } from '@quorate/base'
import t from 'tap'
import { FetchSession } from '../../src/records/replication/fetch-session.ts'

/** The high watermark in the answer to a follower that gets only the first of two committed batches. */
async function answeredHighWatermark(isAwaited: boolean): Promise<unknown> {
  let watcher = (): void => undefined
  const replica = {
    partition: { topicId: 't' },
    leader: { leaderEpoch: 0, epochStartOffset: 0, hasFollower: () => true, fetched: () => undefined },
    log: {
      startOffset: 0,
      endOffset: 20,
      highWatermark: 20,
      read: async () => [{ baseOffset: 0, count: 10, payload: Buffer.alloc(100) }],
    },
    watch: (given: { onChange(self: unknown): void }) => (watcher = () => given.onChange(given)),
    unwatch: () => undefined,
    review: () => watcher(),
    isThrottled: () => false,
    awaits: () => isAwaited,
  }
  const position = { topicId: 't', partitionId: 0, leaderEpoch: 0, fetchOffset: 0, lastFetchedEpoch: -1 }
  const request = { brokerId: 2, positions: [position], maxWaitMs: 0, maxBytes: 10_000 } as never
  const throttle = { remove: () => undefined }
  const context = { clock: systemClock, logger: silentLogger, throttle, find: () => replica } as never
  const { answers } = await new FetchSession(request, context).fetch(request)
  return answers.map((answer) => 'highWatermark' in answer && answer.highWatermark)
}

t.test(
  "an awaited follower is at the answer's high watermark, so it waits for neither throttle nor room",
  async (t) => {
    t.same([await answeredHighWatermark(true), await answeredHighWatermark(false)], [[0], [20]])
  },
)
