import type { ChildProcess } from 'node:child_process'
import { createInterface } from 'node:readline'
import { Partitioners, type Transaction } from 'kafkajs'
import { clientOf } from '../cluster.ts'

interface NewRecord {
  readonly topic: string
  readonly partition: number
  readonly key: string
  readonly value: string
}

/** A transactional producer. After an error, only `close` may be called. */
export interface Producer {
  /** Fences the earlier producers of the transactional id. */
  open(): Promise<unknown>
  begin(): Promise<unknown>
  send(record: NewRecord): Promise<unknown>
  /** Commits an offset of the topic's partition 0 with the transaction. */
  sendOffset(group: string, topic: string, offset: number): Promise<unknown>
  commit(): Promise<unknown>
  abort(): Promise<unknown>
  /** Leaves a transaction open. */
  close(): Promise<unknown>
}

export type NewProducer = (transactionalId: string, timeoutMs: number) => Producer

/**
 * The original protocol. In it, a delayed EndTxn can end the producer's next transaction, in Kafka too. That cannot happen here:
 * kafkajs sends each EndTxn once, and a producer is replaced after an error.
 */
export function kafkajsProducers(brokers: readonly string[]): NewProducer {
  return (transactionalId, transactionTimeout) => {
    const producer = clientOf(brokers).producer({
      transactionalId,
      transactionTimeout,
      maxInFlightRequests: 1,
      createPartitioner: Partitioners.DefaultPartitioner,
      retry: { retries: 3, initialRetryTime: 50 },
    })
    let transaction: Transaction
    return {
      async open() {
        await producer.connect()
        transaction = await producer.transaction()
      },
      begin: async () => transaction.isActive() || (transaction = await producer.transaction()),
      send: ({ topic, ...message }) => transaction.send({ topic, messages: [message] }),
      sendOffset: (consumerGroupId, topic, offset) =>
        transaction.sendOffsets({
          consumerGroupId,
          topics: [{ topic, partitions: [{ partition: 0, offset: String(offset) }] }],
        }),
      commit: () => transaction.commit(),
      abort: () => transaction.abort(),
      close: () => producer.disconnect(),
    }
  }
}

/** The Java client in a process of Remote.java. Its producers use KIP-890's protocol. */
export class JavaClient {
  readonly #child: ChildProcess
  readonly #pending = new Map<string, PromiseWithResolvers<string[]>>()
  #count = 0

  constructor(child: ChildProcess) {
    this.#child = child
    createInterface(child.stdout!).on('line', (line) => {
      const [id, status, ...words] = line.trim().split(' ')
      const call = this.#pending.get(id!)!
      this.#pending.delete(id!)
      if (status === 'ok') call.resolve(words)
      else call.reject(new Error(words.join(' ')))
    })
  }

  call(...words: readonly (number | string)[]): Promise<string[]> {
    const [id, call] = [String(this.#count++), Promise.withResolvers<string[]>()]
    this.#pending.set(id, call)
    this.#child.stdin!.write(`${id} ${words.join(' ')}\n`)
    return call.promise
  }

  readonly producer: NewProducer = (transactionalId, timeoutMs) => {
    const name = this.#count++
    return {
      open: () => this.call('open', name, transactionalId, timeoutMs),
      begin: () => this.call('begin', name),
      send: ({ topic, partition, key, value }) => this.call('send', name, topic, partition, key, value),
      sendOffset: (group, topic, offset) => this.call('offset', name, group, topic, offset),
      commit: () => this.call('commit', name),
      abort: () => this.call('abort', name),
      close: () => this.call('close', name),
    }
  }
}
