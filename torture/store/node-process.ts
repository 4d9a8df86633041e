import { join } from 'node:path'
import { Program } from '@quorate/testkit'
import type { FaultyNode } from '../campaign/faults.ts'
import type { NodePlace, Reply, Request } from './protocol.ts'

/** How to run a node. */
export interface NodeOptions {
  readonly id: number
  /** Where the store is kept. */
  readonly place: NodePlace
  /** Takes what the node prints. */
  readonly directory: string
  readonly commandTimeoutMs: number
}

/** A node of the store as a process, which can be started again after it ended. */
export class NodeProcess implements FaultyNode {
  readonly id: number
  readonly #program: Program
  readonly #waiting = new Map<number, (reply: Reply | undefined) => void>()
  #number = 0

  constructor({ id, place, directory, commandTimeoutMs }: NodeOptions) {
    this.id = id
    this.#program = new Program({
      file: join(import.meta.dirname, 'node.ts'),
      args: [JSON.stringify({ place, commandTimeoutMs })],
      directory,
      onMessage: (message) => this.#settle((message as Reply).number, message as Reply),
      onEnd: () => {
        for (const number of this.#waiting.keys()) this.#settle(number, undefined)
      },
    })
  }

  /** Resolves when it takes commands. */
  get running(): Promise<void> {
    return this.#program.running
  }

  start(): Promise<void> {
    return this.#program.start()
  }

  kill(signal: Parameters<FaultyNode['kill']>[0]): Promise<void> {
    return this.#program.kill(signal)
  }

  /** @returns undefined if the process ended before it replied */
  call(command: Request['command'], input: Request['input']): Promise<Reply | undefined> {
    const number = ++this.#number
    return new Promise((resolve) => {
      this.#waiting.set(number, resolve)
      const request: Request = { number, command, input }
      this.#program.send(request, () => this.#settle(number, undefined))
    })
  }

  #settle(number: number, reply: Reply | undefined): void {
    this.#waiting.get(number)?.(reply)
    this.#waiting.delete(number)
  }
}
