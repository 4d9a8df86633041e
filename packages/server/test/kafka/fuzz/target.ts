import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { decodeRequestHeader, decodeResponse, type KafkaApi } from '@quorate/kafka-protocol/codec'
import * as api from '@quorate/kafka-protocol/messages'
import { ask, nextMessage, startChild, terminate } from '@quorate/testkit'
import { batchOf, fetchValues, produce, transactionalProducer } from '../support/requests.ts'
import { wireClient } from '../support/wire-client.ts'

export const tables = new Map(Object.values<KafkaApi>(api).map((table) => [table.key, table]))

interface Report {
  readonly problems: string[]
  readonly peakBytes: number
  readonly pauseMs: number
}

/** Starts a broker in a process of its own, with a heap of 256 MiB. */
export async function startTarget() {
  const directory = await mkdtemp(join(tmpdir(), 'quorate-fuzz-'))
  const child = startChild(join(import.meta.dirname, 'broker.ts'), [directory], ['--max-old-space-size=256'])
  const { address, topicId } = (await nextMessage(child)) as { address: string; topicId: string }
  return {
    address,
    topicId,
    producerId: await initTransactions(address),
    /** Stores and reads a record, and collects the errors that the broker has logged since the last check. */
    async check(): Promise<Report> {
      try {
        using client = await wireClient(address)
        const { baseOffset } = await produce(client, 'bystander', batchOf(['alive']))
        const { values } = await fetchValues(client, 'bystander', baseOffset)
        if (values.join() !== 'alive') throw new Error(`it returned ${JSON.stringify(values)}`)
        return (await ask(child)) as Report
      } catch (error) {
        return {
          problems: [`the broker no longer stores records: ${String(error)}`],
          peakBytes: 0,
          pauseMs: 0,
        }
      }
    },
    async [Symbol.asyncDispose]() {
      await terminate(child)
      await rm(directory, { recursive: true })
    },
  }
}

async function initTransactions(address: string): Promise<number> {
  using client = await wireClient(address)
  return (await transactionalProducer(client, 'fuzz')).producerId
}

/** @throws Error unless `response` is a well-formed response to `frame` */
export function verifyResponse(frame: Buffer, response: Buffer): void {
  const { apiKey, version, correlationId } = decodeRequestHeader(frame)
  const table = tables.get(apiKey)!
  const decoded = decodeResponse(table, version > table.versions[1] ? 0 : version, response)
  if (decoded.correlationId !== correlationId) throw new Error('wrong correlation id')
}
