import { join } from 'node:path'
import { errorCode, type Offset } from '@quorate/base'
import { CallError, Process } from '@quorate/testkit'
import type { Fault } from './faults.ts'
import type { Observation, ReadRequest } from './observation.ts'
import type { LogLimits } from './logs.ts'
import { endOffset } from './model.ts'
import type { LogState } from './model.ts'
import type { Operations as ReaderOperations } from './reader.ts'
import type { Operations as WriterOperations } from './writer.ts'

/** Requests carry `Infinity`, which JSON loses. */
const common = { serialization: 'advanced', callTimeoutMs: 300_000 } as const

export type Writer = Process<WriterOperations>

export type Environment = Readonly<Record<string, string>>

/** Tells a writer or reader whether its logs are in a caller's database. */
export function environmentOf({ database = false }: { readonly database?: boolean }): Environment {
  return { TORTURE_DATABASE: String(database) }
}

/** Starts a process that writes, with `fault` planted in it. Its output goes below `directory`. */
export async function startWriter(
  directory: string,
  fault: Fault | undefined,
  environment: Environment = {},
): Promise<Writer> {
  const env = fault === undefined ? environment : { ...environment, TORTURE_FAULT: fault }
  const writer: Writer = new Process(join(import.meta.dirname, 'writer.ts'), join(directory, 'writer'), {
    ...common,
    env,
  })
  await writer.start()
  return writer
}

/** Kills a process after one of its calls failed. @returns why the call failed */
export async function failureOf(writer: Pick<Writer, 'kill' | 'exit'>, error: unknown): Promise<string> {
  await writer.kill()
  if (errorCode(error) !== 'PROCESS_ENDED') return String(error)
  const { signal, code, said } = writer.exit!
  return `the process ended (${signal ?? code}) before it responded: ${said}`
}

/** How to read logs: as a caller with these limits does. */
export type ReadOptions = LogLimits & Partial<Pick<ReadRequest, 'create' | 'maxReadBytes' | 'only'>>

/** Reads logs in a process of its own, and in a new one after LevelDB ended that. */
export class Reader {
  readonly #ballast: number
  readonly #process: Process<ReaderOperations>

  /** @param directory for what the log puts aside: a process that LevelDB ends cleans nothing up */
  constructor(directory: string, origin?: { readonly ballast: number }, environment: Environment = {}) {
    this.#ballast = origin?.ballast ?? 0
    this.#process = new Process(join(import.meta.dirname, 'reader.ts'), join(directory, 'reader'), {
      ...common,
      env: { ...environment, TMPDIR: directory },
    })
  }

  /** Opens the logs in `path`, reads all of them and closes them. `expected` is what each should hold. */
  async read(
    path: string,
    expected: readonly LogState[],
    { create = false, maxReadBytes = 1024 * 1024, only, ...limits }: ReadOptions = {},
  ): Promise<readonly Observation[]> {
    if (!this.#process.isOpen) await this.#process.start()
    const probes = expected.map(probesOf)
    try {
      return await this.#process.call('observeAll', {
        path,
        create,
        probes,
        only,
        ballast: this.#ballast,
        maxReadBytes,
        limits,
      })
    } catch (error) {
      await this.close()
      if (!(error instanceof CallError)) throw error
      // The signal of our own kill must not pass for an abort by LevelDB.
      const { signal, code, said } = this.#process.exit!
      const refusal: Observation =
        error.code === 'PROCESS_ENDED'
          ? { opened: false, code: signal ?? `exit ${code}`, message: said }
          : { opened: false, code: 'no code', message: error.message }
      return (only ?? expected).map(() => refusal)
    }
  }

  async close(): Promise<void> {
    await this.#process.kill()
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.close()
  }
}

export function probesOf(state: LogState): Offset[] {
  return [...state.batches.map(({ baseOffset }) => baseOffset), endOffset(state)]
}
