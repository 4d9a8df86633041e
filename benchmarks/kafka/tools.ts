import { randomBytes } from 'node:crypto'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import { launch, terminate } from '@quorate/testkit'
import { javaOptions } from '../../torture/kafka/java.ts'
import { scratchDirectory } from './scratch.ts'

/** The records of one measurement. */
export interface Load {
  readonly brokers: readonly string[]
  readonly topic: string
  readonly records: number
  readonly bytes: number
}

const runner = join(import.meta.dirname, '..', 'peers', 'kafka', 'ToolRunner.java')

/** Kafka's ProducerPerformance and ConsumerPerformance. Calls must not overlap. */
export class PerformanceTools implements AsyncDisposable {
  readonly #scratch = scratchDirectory()
  readonly #java = launch(['java', ...javaOptions('-Duser.language=en', '-Duser.country=US'), runner], {
    stdio: ['pipe', 'pipe', 'inherit'],
  })
  readonly #lines = createInterface(this.#java.stdout!)[Symbol.asyncIterator]()

  /** Produces with acks=all and idempotence: as fast as possible or at `rate` a second, with the client's defaults unless `properties` override them. */
  async produce(
    { brokers, topic, records, bytes }: Load,
    { rate = -1, properties = '' } = {},
  ): Promise<{ readonly recordsPerSecond: number; readonly p50Ms: number; readonly p99Ms: number }> {
    const summary = await this.#run(
      `ProducerPerformance --topic ${topic} --num-records ${records} --payload-file ${this.#payloads(bytes)} --throughput ${rate} ` +
        `--bootstrap-server ${brokers.join(',')} --command-property acks=all ${properties}`,
    )
    const [, sent, speed, p50, p99] =
      /^(\d+) records sent, ([\d.]+) records\/sec.* (\d+) ms 50th.* (\d+) ms 99th/.exec(summary) ?? []
    if (Number(sent) !== records) throw new Error(`not all ${records} records were acknowledged: ${summary}`)
    return { recordsPerSecond: Number(speed), p50Ms: Number(p50), p99Ms: Number(p99) }
  }

  /** @returns records a second, without the time to join the group */
  async consume({ brokers, topic, records }: Load): Promise<number> {
    const summary = await this.#run(
      `ConsumerPerformance --bootstrap-server ${brokers.join(',')} --topic ${topic} --group ${topic} --num-records ${records} --timeout 60000`,
    )
    const columns = summary.split(',').map(Number)
    if (columns[4] !== records) throw new Error(`not all ${records} records were fetched: ${summary}`)
    return columns[9]!
  }

  [Symbol.asyncDispose](): Promise<void> {
    this.#scratch[Symbol.dispose]()
    return terminate(this.#java)
  }

  /** With `--record-size` the tool draws every byte at random, which takes more CPU time than either broker does. */
  #payloads(bytes: number): string {
    const file = join(this.#scratch.path, `${bytes}.txt`)
    const lines = Array.from({ length: 1_000 }, () => randomBytes(bytes).toString('base64').slice(0, bytes))
    writeFileSync(file, lines.join('\n'))
    return file
  }

  /** @returns the last line of the tool's output */
  async #run(command: string): Promise<string> {
    this.#java.stdin!.write(`${command}\n`)
    for (let last = ''; ;) {
      const line = await this.#lines.next()
      if (line.done === true) throw new Error(`Java ended during ${command}: ${last}`)
      if (line.value === 'END') return last
      last = line.value
    }
  }
}
