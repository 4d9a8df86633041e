import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import type { Config } from '@quorate/server'
import { type Network, Program, type ProgramOptions } from '@quorate/testkit'
import type { Address } from '@quorate/transport'
import type { FaultyNode } from '../campaign/faults.ts'

/** A line of a node's log. */
export interface LogLine {
  /** As ISO 8601 has it. */
  readonly time: string
  readonly msg: string
  readonly [field: string]: unknown
}

/** What a node is. */
export interface NodeOptions {
  readonly id: number
  readonly role: 'controller' | 'broker'
  /** Where it listens. */
  readonly address: Address
  readonly kafkaAddress: Address | undefined
  readonly program: ProgramOptions
  readonly network: Network
  /** Called when it exits unexpectedly. */
  readonly onCrash: (node: Node) => void
}

/** `quorate start` as a process, which can be started again after it ended. */
export class Node implements FaultyNode {
  readonly id: number
  readonly role: 'controller' | 'broker'
  readonly address: Address
  readonly kafkaAddress: Address | undefined
  readonly program: Program
  readonly #options: NodeOptions

  constructor(options: NodeOptions) {
    const { id, role, address, program, network, onCrash } = options
    this.#options = options
    this.id = id
    this.role = role
    this.address = address
    this.kafkaAddress = options.kafkaAddress
    this.program = new Program({
      ...program,
      onEnd: (byItself) => {
        network.down(id)
        if (byItself) onCrash(this)
      },
    })
  }

  /** @returns when it is ready; for a broker, when it is unfenced */
  async start(): Promise<void> {
    await this.#options.network.up(this.id)
    await this.program.start()
  }

  /** Sets keys in its configuration file, for its next start. */
  configure(keys: Partial<Config>): void {
    const path = join(this.#options.program.directory, 'node.yaml')
    writeFileSync(path, JSON.stringify({ ...JSON.parse(readFileSync(path, 'utf8')), ...keys }))
  }

  kill(signal: Parameters<FaultyNode['kill']>[0]): Promise<void> {
    return this.program.kill(signal)
  }

  /** What it has written to its log since `sinceMs`, as `Date.now()`. */
  log(sinceMs: number): readonly LogLine[] {
    const text = readFileSync(join(this.#options.program.directory, 'output'), 'utf8')
    const lines = text.split('\n').filter((line) => line.startsWith('{') && line.endsWith('}'))
    return lines.map((line) => JSON.parse(line) as LogLine).filter(({ time }) => Date.parse(time) >= sinceMs)
  }
}
