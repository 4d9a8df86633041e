import { mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { type Exit, Program, type ProgramOptions } from './program.ts'
import type { AnyOperations, Failure, Response } from './serve.ts'

/** Options of a {@link Process}. */
export interface ProcessOptions<Task> extends Pick<ProgramOptions, 'execArgv' | 'env' | 'serialization'> {
  /** What the process gets from `readTask`, as JSON. `restart` can change it. */
  readonly task?: Task
  /** Arguments after the first, which names the file with the task. */
  readonly args?: readonly string[]
  /** Milliseconds after which a call fails. @default no limit */
  readonly callTimeoutMs?: number
}

/** An operation threw, or its process ended before it responded. */
export class CallError extends Error {
  /** The code of the operation's error, or PROCESS_ENDED. */
  readonly code: string | undefined

  constructor({ code, message, stack }: NonNullable<Response['error']>) {
    super(message, stack === undefined ? {} : { cause: stack })
    this.code = code
  }
}

const tickMs = 250

/** A program that calls `serve`, in a process that can be killed and started with another task. */
export class Process<Operations extends AnyOperations, Task = undefined> implements AsyncDisposable {
  task: Task | undefined
  /** What its processes have passed to `reportFailure`. */
  readonly failures: string[] = []
  readonly #program: Program
  readonly #taskFile: string
  readonly #callTimeoutMs: number | undefined
  readonly #pending = new Map<number, PromiseWithResolvers<unknown>>()
  #opened = Promise.withResolvers<void>()
  #requests = 0
  #isOpen = false

  /** @param directory - takes the task, and the file `output` with what the process prints */
  constructor(file: string, directory: string, options: ProcessOptions<Task> = {}) {
    const { task, args = [], callTimeoutMs, ...rest } = options
    mkdirSync(directory, { recursive: true })
    this.task = task
    this.#taskFile = join(directory, 'task.json')
    this.#callTimeoutMs = callTimeoutMs
    this.#program = new Program({
      ...rest,
      file,
      args: [this.#taskFile, ...args],
      directory,
      onMessage: (message) => this.#receive(message as Response | Failure),
      onEnd: () => {
        this.#isOpen = false
        for (const number of this.#pending.keys()) this.#settle({ number, error: ended })
      },
    })
  }

  get isOpen(): boolean {
    return this.#isOpen
  }

  /** Resolves when it is open. After a kill, it waits for the next start. */
  get running(): Promise<void> {
    return this.#opened.promise
  }

  /** Of the process that was started last. */
  get pid(): number {
    return this.#program.pid!
  }

  /** How the last process ended, if it has. */
  get exit(): Exit | undefined {
    return this.#program.exit
  }

  /** @throws Error if it ends before it is open */
  async start(): Promise<void> {
    writeFileSync(this.#taskFile, JSON.stringify(this.task ?? null))
    await this.#program.start()
    this.#isOpen = true
    this.#opened.resolve()
  }

  /** Kills it if it runs, and starts it with `changes` to its task. @throws Error if it ends before it is open */
  async restart(changes: Partial<Task> = {}): Promise<void> {
    await this.kill()
    this.task = { ...this.task, ...changes } as Task
    await this.start()
  }

  /** Resolves when the process is gone, if `signal` ends it. */
  async kill(signal: Parameters<Program['kill']>[0] = 'SIGKILL'): Promise<void> {
    if (this.#isOpen && (signal === 'SIGKILL' || signal === 'SIGTERM')) {
      this.#isOpen = false
      this.#opened = Promise.withResolvers()
    }
    await this.#program.kill(signal)
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.kill()
  }

  /** @throws CallError, or a plain Error after `callTimeoutMs` */
  call<Name extends keyof Operations & string>(
    operation: Name,
    ...[argument]: Parameters<Operations[Name]>
  ): ReturnType<Operations[Name]> {
    const number = ++this.#requests
    const pending = Promise.withResolvers<unknown>()
    const onLost = (): void => this.#settle({ number, error: ended })
    this.#pending.set(number, pending)
    if (this.#callTimeoutMs !== undefined) rejectAfter(this.#callTimeoutMs, pending)
    if (this.#isOpen) this.#program.send({ number, operation, argument }, onLost)
    else onLost()
    return pending.promise as ReturnType<Operations[Name]>
  }

  #receive(message: Response | Failure): void {
    if ('failure' in message) this.failures.push(`a process failed: ${message.failure}`)
    else this.#settle(message)
  }

  #settle({ number, result, error }: Response): void {
    const pending = this.#pending.get(number)
    this.#pending.delete(number)
    if (error === undefined) pending?.resolve(result)
    else pending?.reject(new CallError(error))
  }
}

const ended = { code: 'PROCESS_ENDED', message: 'the process has ended' }

/** Counts ticks and not the clock's time, so that a campaign can be suspended and resumed. */
function rejectAfter(timeoutMs: number, { promise, reject }: PromiseWithResolvers<unknown>): void {
  let waitedMs = 0
  const timer = setInterval(() => {
    waitedMs += tickMs
    if (waitedMs >= timeoutMs) reject(new Error(`no response in ${timeoutMs} ms`))
  }, tickMs)
  const stop = (): void => clearInterval(timer)
  promise.then(stop, stop)
}
