import type { ChildProcess, Serializable, SerializationType, StdioOptions } from 'node:child_process'
import { once } from 'node:events'
import { closeSync, fstatSync, mkdirSync, openSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import type { Readable } from 'node:stream'
import { startChild } from './process.ts'

/** Where processes find what others have compiled before: not in the temporary directory, which tests leave as it was. */
const compileCache =
  process.env['NODE_COMPILE_CACHE'] ??
  join(import.meta.dirname, '..', 'node_modules', '.cache', 'node-compile-cache')

/** What to run, and who hears of it. */
export interface ProgramOptions {
  /** Its file. */
  readonly file: string
  readonly args: readonly string[]
  /** Options of Node.js itself, such as a heap limit. */
  readonly execArgv?: readonly string[]
  /** Variables beside those of this process. */
  readonly env?: Readonly<Record<string, string>>
  /** How messages are encoded. JSON loses values such as `Infinity`. @default 'json' */
  readonly serialization?: SerializationType
  /** Takes what it prints, as the file `output`. */
  readonly directory: string
  /** Where standard output goes instead: an open file, or a pipe to this process. */
  readonly stdout?: number | 'pipe'
  /** @param reply - answers the very process that said it, if that is still there */
  readonly onMessage?: (message: unknown, reply: (answer: Serializable) => void) => void
  /** @param byItself - the campaign did not end the process */
  readonly onEnd?: (byItself: boolean) => void
}

/** How a process ended. */
export interface Exit {
  readonly code: number | null
  readonly signal: NodeJS.Signals | null
  /** The first line of its output that names an error, or else the last line. */
  readonly said: string
}

/** A program in a process of its own, which can be started again after it ended. It says something once it works. */
export class Program {
  /** What the next start runs. */
  file: string
  readonly #options: ProgramOptions
  #child: ChildProcess | undefined
  #running = Promise.withResolvers<void>()
  #isEnding = false
  /** Where the output of the last process begins in the file, in bytes. */
  #outputStart = 0

  constructor(options: ProgramOptions) {
    this.#options = options
    this.file = options.file
  }

  /** Resolves when it works. */
  get running(): Promise<void> {
    return this.#running.promise
  }

  /** Of the process that was started last. */
  get pid(): number | undefined {
    return this.#child?.pid
  }

  /** Whether its process is there. */
  get isThere(): boolean {
    const child = this.#child
    return child !== undefined && child.exitCode === null && child.signalCode === null
  }

  /** What it prints, where that goes to a pipe. */
  get stdout(): Readable | null {
    return this.#child?.stdout ?? null
  }

  /** How the last process ended, if it has. */
  get exit(): Exit | undefined {
    if (this.#child === undefined || this.isThere) return undefined
    const output = readFileSync(join(this.#options.directory, 'output')).subarray(this.#outputStart)
    const lines = output.toString().trim().split('\n')
    const said = lines.find((line) => /Error\b|assert/i.test(line)) ?? lines.at(-1)!
    return { code: this.#child.exitCode, signal: this.#child.signalCode, said }
  }

  /** @throws Error if it ends before it works */
  async start(): Promise<void> {
    const { args, execArgv, serialization, directory, stdout, onMessage, onEnd } = this.#options
    mkdirSync(directory, { recursive: true })
    const outputPath = join(directory, 'output')
    const output = openSync(outputPath, 'a')
    this.#outputStart = fstatSync(output).size
    const stdio: StdioOptions = ['ignore', stdout ?? output, output, 'ipc']
    // Compiling is half of the start-up time, and a killed process does not write the compile cache.
    const env = { NODE_COMPILE_CACHE: compileCache, ...this.#options.env }
    const child = startChild(this.file, args, execArgv, { stdio, env, serialization })
    closeSync(output)
    this.#child = child
    this.#isEnding = false
    const ended = once(child, 'exit').then(() => 'ended')
    if ((await Promise.race([once(child, 'message'), ended])) === 'ended')
      throw new Error(`${directory} did not start: ${readFileSync(outputPath, 'utf8').slice(-1_000)}`)
    const reply = (answer: Serializable): void => void child.send(answer, () => undefined)
    child.on('message', (message) => onMessage?.(message, reply))
    void ended.then(() => onEnd?.(!this.#isEnding))
    this.#running.resolve()
  }

  async kill(signal: 'SIGKILL' | 'SIGTERM' | 'SIGSTOP' | 'SIGCONT'): Promise<void> {
    const child = this.#child
    if (child === undefined || !this.isThere) return
    if (signal === 'SIGSTOP' || signal === 'SIGCONT') return void child.kill(signal)
    this.#running = Promise.withResolvers()
    this.#isEnding = true
    const gone = once(child, 'exit')
    child.kill(signal)
    await gone
  }

  /** @param onLost - called if it cannot be told */
  send(message: Serializable, onLost: () => void = () => undefined): void {
    this.#child?.send(message, (error) => {
      if (error !== null) onLost()
    })
  }
}
