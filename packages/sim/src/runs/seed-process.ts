import { type ChildProcess, fork } from 'node:child_process'
import type { ApplicationName, RunResult } from './run.ts'

/** What runs the seeds, and the limits of each. */
export interface SeedProcessOptions {
  /** The module that exports `runSeed`. */
  readonly moduleUrl: string
  /** Milliseconds of CPU without a turn of the event loop. */
  readonly maxBlockedMs: number
  /** Milliseconds of CPU and of sleep for a whole seed. */
  readonly maxSeedMs: number
  /** Resident memory of the process. The heap may take half of it. */
  readonly maxMemoryMiB: number
  readonly checkIntervalMs: number
}

const defaults: SeedProcessOptions = {
  moduleUrl: new URL('./run.ts', import.meta.url).href,
  maxBlockedMs: 60_000,
  maxSeedMs: 600_000,
  maxMemoryMiB: 4_096,
  checkIntervalMs: 250,
}

/** The seed to run. */
export interface SeedRequest {
  readonly seed: number
  readonly application: ApplicationName
}

/** The result of a seed, and what it has cost. */
export interface SeedReply {
  readonly result: RunResult
  /** Zero if the process has died. */
  readonly cpuMs: number
  /** Whether the process can run another seed. */
  readonly isReusable: boolean
}

/** Runs seeds in a child process, one at a time. A thread would not do: V8 may abort the whole process when one heap is full. */
export class SeedProcess {
  readonly #options: SeedProcessOptions
  #child: ChildProcess | undefined

  constructor(options: Partial<SeedProcessOptions> = {}) {
    this.#options = { ...defaults, ...options }
  }

  /** A seed that exceeds a limit or ends the process has failed, and the next gets a new process. Rejects if none can be started. */
  async run(request: SeedRequest): Promise<SeedReply> {
    // The process is detached, because Ctrl-C would otherwise end it and so fail its seed.
    this.#child ??= fork(new URL('./watchdog.ts', import.meta.url), [JSON.stringify(this.#options)], {
      detached: true,
    })
    const child = this.#child
    const { promise, resolve, reject } = Promise.withResolvers<SeedReply>()
    const onExit = (code: number | null, signal: string | null): void => {
      const message = `its process ended with ${signal ?? `code ${code}`}, and may have been out of memory`
      resolve({ result: { seed: request.seed, message }, cpuMs: 0, isReusable: false })
    }
    child.on('message', resolve).on('exit', onExit).on('error', reject).send(request)
    const reply = await promise
    child.off('message', resolve).off('exit', onExit).off('error', reject)
    if (!reply.isReusable) this.kill()
    return reply
  }

  /** Ends the process, and fails the seed that it runs. */
  kill(): void {
    this.#child?.kill('SIGKILL')
    this.#child = undefined
  }
}
