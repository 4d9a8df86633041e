import { AlterClientQuotas } from '@quorate/kafka-protocol/messages'
import type { Test } from 'tap'
import { startKafka, type StartKafkaOptions } from '../../../src/embedded/index.ts'
import { batchOf } from './requests.ts'
import { type WireClient, wireClient } from './wire-client.ts'

const bytesPerSecond = 1_000
/** A batch that takes this many seconds of the quota. */
export const batchFor = (seconds: number) => batchOf(['x'.repeat(seconds * bytesPerSecond - 70)])

/** Starts a broker on which the client id `limited` has both byte quotas. */
export async function start(t: Test, topics: StartKafkaOptions['topics'] = ['t', 'idle']) {
  const kafka = await startKafka({
    topics,
    sessionTimeoutMs: 60_000,
    replication: { memoryBudgetBytes: 16 * 2 ** 20 },
  })
  t.teardown(() => kafka.close())
  const connect = async (clientId = 'limited') => {
    const client = await wireClient(kafka.bootstrapServers[0]!, clientId)
    t.teardown(() => client[Symbol.dispose]())
    return client
  }
  const free = await connect('free')
  const ops = ['producer_byte_rate', 'consumer_byte_rate'].map((key) => ({ key, value: bytesPerSecond }))
  await free.request(AlterClientQuotas, {
    entries: [{ entity: [{ entityType: 'client-id', entityName: 'limited' }], ops }],
  })
  const each = <Result>(length: number, run: (client: WireClient, index: number) => Promise<Result>) =>
    Promise.all(Array.from({ length }, async (_, index) => run(await connect(), index)))
  return { connect, free, each }
}
