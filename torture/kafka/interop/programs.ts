import { closeSync, openSync } from 'node:fs'
import { join } from 'node:path'
import { eventually, launch, terminate } from '@quorate/testkit'
import { type KafkaMessage, type Message, Partitioners } from 'kafkajs'
import { clientOf } from '../cluster.ts'
import { javaOptions } from '../java.ts'
import type { Target } from './checks.ts'

/** A JVM takes long to start on a busy machine. */
export const patience = { timeoutMs: 300_000 }

/** Starts a Java program that logs to NAME.log. Disposing of it stops it in order. */
export function startJava(
  { directory }: Target,
  name: string,
  args: readonly string[],
): AsyncDisposable & { kill(): Promise<void> } {
  const log = openSync(join(directory, `${name}.log`), 'a')
  const options = javaOptions(
    '-XX:TieredStopAtLevel=1',
    '-XX:+UseSerialGC',
    '-Dorg.slf4j.simpleLogger.defaultLogLevel=warn',
  )
  const child = launch(['java', ...options, ...args], { stdio: ['ignore', log, log] })
  closeSync(log)
  return { kill: () => terminate(child), [Symbol.asyncDispose]: () => terminate(child, 'SIGTERM') }
}

export async function send(brokers: readonly string[], topic: string, messages: Message[]): Promise<void> {
  const producer = clientOf(brokers).producer({
    createPartitioner: Partitioners.DefaultPartitioner,
    retry: { retries: 10 },
  })
  await producer.connect()
  try {
    await producer.send({ topic, messages })
  } finally {
    await producer.disconnect()
  }
}

/** Consumes in a group until `isEnough`, and commits nothing. */
export async function consume(
  brokers: readonly string[],
  { topic, groupId }: { readonly topic: string; readonly groupId: string },
  isEnough: (messages: readonly KafkaMessage[]) => boolean,
): Promise<KafkaMessage[]> {
  const consumer = clientOf(brokers, 30_000).consumer({
    groupId,
    maxWaitTimeInMs: 200,
    retry: { retries: 10 },
  })
  const messages: KafkaMessage[] = []
  try {
    await consumer.subscribe({ topic, fromBeginning: true })
    await consumer.run({ autoCommit: false, eachMessage: async ({ message }) => void messages.push(message) })
    await eventually(`${topic} has the expected records`, () => isEnough(messages), patience)
    return messages
  } finally {
    await consumer.disconnect()
  }
}
