import { randomUUID } from 'node:crypto'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { outputOf } from '@quorate/testkit'
import { clientOf } from '../cluster.ts'
import { compileJava } from '../java.ts'

/** A record as a reader saw it. The value of a tombstone is empty. */
export interface Read {
  readonly offset: number
  readonly key: string
  readonly value: string
}

/** Reads partition 0 of a topic from its start to `lastOffset`. */
export type Reader = (broker: string, topic: string, lastOffset: number) => Promise<Read[]>

/** Builds the Go and Java programs in `directory`, and returns the five clients by name. Call `prepareKafkaJars` first. */
export async function buildReaders(directory: string): Promise<Record<string, Reader>> {
  const program = join(directory, 'reader')
  await outputOf(['go', 'build', '-o', program, '.'], '', {
    cwd: join(import.meta.dirname, 'go'),
    timeout: 600_000,
  })
  const java = [...compileJava(directory, [join(import.meta.dirname, 'Reader.java')]), 'Reader']
  const running =
    (command: readonly string[]): Reader =>
    (broker, topic, lastOffset) =>
      linesOf([...command, broker, topic, String(lastOffset)])
  return {
    'kafka-go': running([program, 'kafka-go']),
    sarama: running([program, 'sarama']),
    kafkajs: readWithKafkajs,
    librdkafka: (broker, topic) =>
      linesOf([
        'kcat',
        '-C',
        '-q',
        '-e',
        '-b',
        broker,
        '-t',
        topic,
        '-p',
        '0',
        '-o',
        'beginning',
        '-f',
        '%o %k %s\n',
      ]),
    Java: running(java),
  }
}

async function linesOf(command: readonly string[]): Promise<Read[]> {
  const lines = (await outputOf(command)).split('\n').filter((line) => line !== '')
  return lines.map((line) => {
    const [, offset, key, value] = /^(\d+) (\S+) (\S*)$/.exec(line) ?? []
    if (value === undefined) throw new Error(`unexpected output: ${line.slice(0, 200)}`)
    return { offset: Number(offset), key: key!, value }
  })
}

const idleMs = 1_000
/** At the end of the log, a consumer should fetch about twice in `idleMs`. */
const maxIdleFetches = 10

/** Also fails if the consumer fetches in a busy loop at the end of the log. */
async function readWithKafkajs(broker: string, topic: string, lastOffset: number): Promise<Read[]> {
  const consumer = clientOf([broker], 30_000).consumer({
    groupId: randomUUID(),
    maxWaitTimeInMs: 500,
    retry: { retries: 10 },
  })
  const records: Read[] = []
  const atEnd = Promise.withResolvers<boolean>()
  let fetches = 0
  consumer.on(consumer.events.FETCH, () => void fetches++)
  try {
    await consumer.subscribe({ topic, fromBeginning: true })
    await consumer.run({
      eachMessage: async ({ message: { offset, key, value } }) => {
        records.push({ offset: Number(offset), key: String(key), value: String(value ?? '') })
        if (Number(offset) >= lastOffset) atEnd.resolve(true)
      },
    })
    const hasArrived = await Promise.race([atEnd.promise, sleep(30_000, false, { ref: false })])
    fetches = 0
    await sleep(idleMs)
    if (fetches > maxIdleFetches)
      throw new Error(`it fetched ${fetches} times in ${idleMs} ms at the end of the log`)
    if (!hasArrived) throw new Error(`it did not reach offset ${lastOffset}`)
    return records
  } finally {
    await consumer.disconnect()
  }
}
