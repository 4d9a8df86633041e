import type { ChildProcess } from 'node:child_process'
import { closeSync, openSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import { launch } from '@quorate/testkit'
import { CommittedOffsets, type Placed } from './history.ts'
import { toolArguments } from './java.ts'

export const topic = 'torture'

/** A line of Kafka's VerifiableProducer or VerifiableConsumer. */
interface Event extends Placed {
  readonly name: string
  readonly success?: boolean
  readonly offsets?: readonly Placed[]
}

const recordsPerSecond = 500
const common = { 'request.timeout.ms': 4_000, 'metadata.max.age.ms': 5_000 }

/** Java clients, run by the tools of Kafka's own system tests, and what they report. */
export class Clients {
  readonly acknowledged: Placed[] = []
  readonly committed = new CommittedOffsets()
  /** Sends that failed after all retries. */
  failedSends = 0
  commits = 0
  readonly #brokers: readonly string[]
  readonly #directory: string
  #count = 0

  constructor(brokers: readonly string[], directory: string) {
    this.#brokers = brokers
    this.#directory = directory
  }

  /** Starts an idempotent producer with acks=all. It flushes on SIGTERM. */
  producer(): ChildProcess {
    const config = { 'enable.idempotence': true, acks: 'all', retries: 2 ** 31 - 1, 'batch.size': 1_024 }
    const args = `--throughput ${recordsPerSecond} --value-prefix ${this.#count} --command-config`
    return this.#start('VerifiableProducer', args, config, ({ name, partition, offset, value }) => {
      if (name === 'producer_send_success') this.acknowledged.push({ partition, offset, value })
      if (name === 'producer_send_error') this.failedSends += 1
    })
  }

  /** Starts a member of a group, which adds what it receives to `received`. Only the commits of the group `topic` are tracked. */
  consumer(group: string, received: Placed[]): ChildProcess {
    const args = `--group-id ${group} --verbose --session-timeout 10000 --command-config`
    const config = { 'default.api.timeout.ms': 120_000 }
    return this.#start('VerifiableConsumer', args, config, ({ name, partition, offset, value, ...event }) => {
      if (name === 'record_data') received.push({ partition, offset, value })
      if (name !== 'offsets_committed' || event.success !== true || group !== topic) return
      this.commits += 1
      for (const one of event.offsets ?? []) this.committed.raise(one.partition, one.offset)
    })
  }

  #start(tool: string, args: string, config: object, onEvent: (event: Event) => void): ChildProcess {
    const path = join(this.#directory, `client-${this.#count++}`)
    const lines = Object.entries({ ...common, ...config }).map(([key, value]) => `${key}=${value}\n`)
    writeFileSync(`${path}.properties`, lines.join(''))
    const words = ['--bootstrap-server', this.#brokers.join(','), '--topic', topic, ...args.split(' ')]
    const log = openSync(`${path}.log`, 'a')
    const child = launch(['java', ...toolArguments(tool, [...words, `${path}.properties`])], {
      stdio: ['ignore', 'pipe', log],
    })
    closeSync(log)
    createInterface(child.stdout!).on('line', (line) => {
      if (line.startsWith('{') && line.endsWith('}')) onEvent(JSON.parse(line) as Event)
    })
    return child
  }
}
