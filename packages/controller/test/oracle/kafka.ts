import assert from 'node:assert/strict'
import { type ChildProcess, spawn } from 'node:child_process'
import path from 'node:path'
import { createInterface } from 'node:readline'
import { compileJava } from './java.ts'

/** A line that Kafka's controller reads; ControllerOracle.java says what it may hold. */
export interface Line {
  readonly op: string
  readonly request?: unknown
  /** Who asks. @default somebody who may do everything */
  readonly principal?: string
  /** For `tick`. */
  readonly ms?: number
  /** For `reset`. */
  readonly arguments?: readonly string[]
}

export interface KafkaRecord {
  readonly type: string
  readonly data: Readonly<Record<string, unknown>>
}

/** What it answered, or did by itself. */
export interface KafkaAnswer {
  readonly op: string
  readonly response?: unknown
  readonly error?: { readonly code: string; readonly message: string }
  /** With `background`: which periodic task ran, and when. */
  readonly task?: string
  readonly ms?: number
  /** The end of its log before. */
  readonly offset: number
  readonly records: readonly KafkaRecord[]
  /** Exceptions for which it gave up its leadership. */
  readonly faults?: readonly string[]
}

/** Apache Kafka's controller in a process of its own. It needs Java 25 and, the first time, Maven. */
export class Kafka implements Disposable {
  readonly #process: ChildProcess
  readonly #answers: AsyncIterator<string>

  constructor() {
    const sources = ['ControllerOracle', 'MemoryRaft'].map((name) => `${name}.java`)
    const classes = compileJava(sources.map((file) => path.join(import.meta.dirname, 'java', file)))
    const options = ['-Xmx512m', '-XX:+UseSerialGC', '-Dorg.slf4j.simpleLogger.defaultLogLevel=off']
    // Hash codes that are the same in every run, and with them the order in which brokers are fenced.
    options.push('-XX:+UnlockExperimentalVMOptions', '-XX:hashCode=2', '-cp', classes, 'ControllerOracle')
    this.#process = spawn('java', options, { stdio: ['pipe', 'pipe', 'inherit'] })
    this.#answers = createInterface({ input: this.#process.stdout! })[Symbol.asyncIterator]()
  }

  /** What its periodic tasks did meanwhile comes first, its answer last. */
  async ask(line: Line): Promise<readonly KafkaAnswer[]> {
    this.#process.stdin!.write(`${JSON.stringify(line)}\n`)
    const answers: KafkaAnswer[] = []
    do {
      const { value, done } = await this.#answers.next()
      assert(done !== true, 'Kafka goes on')
      answers.push(JSON.parse(value) as KafkaAnswer)
    } while (answers.at(-1)?.op === 'background')
    return answers
  }

  [Symbol.dispose](): void {
    this.#process.kill()
  }
}
