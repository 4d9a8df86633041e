import assert from 'node:assert/strict'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { eventually, terminate } from '@quorate/testkit'
import type { KafkaMessage } from 'kafkajs'
import { withAdmin } from '../cluster.ts'
import type { Target } from './checks.ts'
import { consume, patience, send, startJava } from './programs.ts'

const source = join(import.meta.dirname, '..', 'java', 'WordCount.java')
const lines = (length: number) => Array.from({ length }, () => ({ value: 'a b a' }))
const sum = (offsets: readonly { readonly offset: string }[]): number =>
  offsets.reduce((all, { offset }) => all + Math.max(0, Number(offset)), 0)

async function createTopics({ cluster }: Target, id: string): Promise<void> {
  const topics = ['lines', 'counts'].map((name) => ({
    topic: `${id}-${name}`,
    numPartitions: 3,
    replicationFactor: 3,
  }))
  await withAdmin(cluster.brokers, (admin) => admin.createTopics({ topics, waitForLeaders: false }))
}

function countsOf(messages: readonly KafkaMessage[], word: string): number[] {
  return messages.filter(({ key }) => String(key) === word).map(({ value }) => Number(String(value)))
}

/** Reads the committed counts until they cover `lineCount` lines. */
function readCounts({ cluster }: Target, id: string, lineCount: number): Promise<KafkaMessage[]> {
  return consume(
    cluster.brokers,
    { topic: `${id}-counts`, groupId: `${id}-reader` },
    (messages) =>
      countsOf(messages, 'a').includes(2 * lineCount) && countsOf(messages, 'b').includes(lineCount),
  )
}

/** Checks of Kafka Streams. They throw if one fails. */
export const streamsChecks: Readonly<Record<string, (target: Target) => Promise<void>>> = {
  /** A repartition topic, a state store, and its restoration from the changelog on an empty disk. */
  async streams(target) {
    await createTopics(target, 'words')
    for (const round of [1, 2]) {
      await send(target.cluster.brokers, 'words-lines', lines(100))
      const state = join(target.directory, `streams-${round}`)
      await using _ = startJava(target, 'streams', [source, target.bootstrap, state, 'words'])
      await readCounts(target, 'words', 100 * round)
    }
  },

  /** Kills each broker in turn, and so every coordinator, and the application after each. Every count must appear once, in order. */
  async 'exactly-once'(target) {
    const { cluster, bootstrap, directory } = target
    const [id, topic] = ['exact', 'exact-lines']
    const settings = [
      'processing.guarantee=exactly_once_v2',
      'replication.factor=3',
      'statestore.cache.max.bytes=0',
      'producer.transaction.timeout.ms=30000',
    ]
    const start = () => startJava(target, id, [source, bootstrap, join(directory, id), id, ...settings])
    const committed = async (): Promise<number> => {
      const [offsets] = await withAdmin(cluster.brokers, (admin) =>
        admin.fetchOffsets({ groupId: id, topics: [topic] }),
      )
      return sum(offsets!.partitions)
    }
    const progress = async (): Promise<void> => {
      let first: number | undefined
      const hasAdvanced = async (): Promise<boolean> => {
        const now = await committed()
        return now > (first ??= now)
      }
      await eventually('the application commits', hasAdvanced, patience)
    }

    await createTopics(target, id)
    const done = new AbortController()
    // A failed send may have been stored or not, so the expected counts come from the topic's end offsets.
    const feeding = (async () => {
      while (!done.signal.aborted)
        await Promise.allSettled([send(cluster.brokers, topic, lines(10)), sleep(50)])
    })()
    let application = start()
    try {
      for (const broker of cluster.ids) {
        await progress()
        await terminate(cluster.process(broker))
        await progress()
        cluster.start([broker])
        await cluster.settled()
        await application.kill()
        application = start()
      }
      await progress()
      done.abort()
      await feeding
      const lineCount = sum(await withAdmin(cluster.brokers, (admin) => admin.fetchTopicOffsets(topic)))
      await readCounts(target, id, lineCount)
      // A count beyond the expected one would follow it.
      await sleep(2_000)
      const messages = await readCounts(target, id, lineCount)
      for (const [word, length] of Object.entries({ a: 2 * lineCount, b: lineCount })) {
        const counts = countsOf(messages, word)
        const wrong = counts.findIndex((count, index) => count !== index + 1)
        assert.equal(wrong, -1, `count ${wrong + 1} of "${word}" is ${counts[wrong]}`)
        assert.equal(counts.length, length)
      }
    } finally {
      done.abort()
      await application.kill()
    }
  },
}
