import { mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { Program } from './program.ts'
import type { AnyOperations, Response } from './serve.ts'

/** A node or a subscriber, in a process that can be killed and started with another task. */
export class Process<Operations extends AnyOperations, Task> {
  task: Task | undefined
  /** Why its store stopped, which it reports under the number 0. */
  readonly failures: string[] = []
  readonly #program: Program
  readonly #taskFile: string
  readonly #pending = new Map<number, PromiseWithResolvers<unknown>>()
  #requests = 0
  #isOpen = false
  /** Options of Node.js for the next start. */
  readonly execArgv: string[] = []

  constructor(file: string, directory: string, ...args: readonly string[]) {
    mkdirSync(directory, { recursive: true })
    this.#taskFile = join(directory, 'task.json')
    this.#program = new Program({
      file,
      args: [this.#taskFile, ...args],
      execArgv: this.execArgv,
      directory,
      onMessage: (message) => this.#settle(message as Response),
      onEnd: () => {
        this.#isOpen = false
        for (const number of this.#pending.keys()) this.#settle({ number, error: ended })
      },
    })
  }

  get isOpen(): boolean {
    return this.#isOpen
  }

  /** Kills it if it runs, and starts it with `changes` to its task. @throws Error if it ends before it is open */
  async restart(changes: Partial<Task> = {}): Promise<void> {
    await this.kill()
    this.task = { ...this.task, ...changes } as Task
    writeFileSync(this.#taskFile, JSON.stringify(this.task))
    await this.#program.start()
    this.#isOpen = true
  }

  async kill(): Promise<void> {
    this.#isOpen = false
    await this.#program.kill('SIGKILL')
  }

  /** @throws Error with the node's `code`, or PROCESS_ENDED */
  call<Name extends keyof Operations & string>(
    operation: Name,
    ...[argument]: Parameters<Operations[Name]>
  ): ReturnType<Operations[Name]> {
    const [number, pending] = [++this.#requests, Promise.withResolvers<unknown>()]
    const onLost = (): void => this.#settle({ number, error: ended })
    this.#pending.set(number, pending)
    if (this.#isOpen) this.#program.send({ number, operation, argument }, onLost)
    else onLost()
    return pending.promise as ReturnType<Operations[Name]>
  }

  #settle({ number, result, error }: Response): void {
    if (number === 0) this.failures.push(`a store stopped: ${error?.message}`)
    const pending = this.#pending.get(number)
    this.#pending.delete(number)
    if (error === undefined) pending?.resolve(result)
    else pending?.reject(Object.assign(new Error(error.message), { code: error.code }))
  }
}

const ended = { code: 'PROCESS_ENDED', message: 'the process has ended' }
