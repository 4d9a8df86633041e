import { kafkaCodeName, readRecords, splitBatches } from '@quorate/kafka-protocol'
import type { Encodable } from '@quorate/kafka-protocol/codec'
import { Fetch } from '@quorate/kafka-protocol/messages'
import type { WireClient } from './wire-client.ts'

type Request = Encodable<typeof Fetch.request>

/** The `topics` of a Fetch request, from the offset of each topic's partition 0. */
export function positions(offsets: Readonly<Record<string, number>>) {
  return Object.entries(offsets).map(([topic, fetchOffset]) => ({
    topic,
    partitions: [{ partition: 0, fetchOffset, partitionMaxBytes: 1 << 20 }],
  }))
}

/** Returns a function that fetches in a session, and keeps its id and epoch. `listed` has each topic's values or error. */
export function sessionOn(client: WireClient) {
  let session = { sessionId: 0, sessionEpoch: 0 }
  return async (offsets: Readonly<Record<string, number>> = {}, more: Request = {}, version = 12) => {
    const request = { ...session, minBytes: 1, topics: positions(offsets), ...more }
    const beganMs = performance.now()
    const { errorCode, sessionId, throttleTimeMs, responses } = await client.request(Fetch, request, version)
    if (errorCode === 0)
      session = { sessionId, sessionEpoch: sessionId === 0 ? 0 : request.sessionEpoch! + 1 }
    const listed: Record<string, string | string[]> = {}
    for (const { topic, topicId, partitions } of responses) {
      const { errorCode: code, records } = partitions[0]!
      listed[topic || topicId] =
        code === 0
          ? splitBatches(records!).flatMap((batch) => readRecords(batch).map(({ value }) => String(value)))
          : kafkaCodeName(code)
    }
    return {
      error: kafkaCodeName(errorCode),
      sessionId,
      throttleTimeMs,
      listed,
      ms: performance.now() - beganMs,
    }
  }
}
