import type { Clock, Offset } from '@quorate/base'
import { onlyOptions } from '@quorate/base/internal'
import { LogError } from '../errors.ts'
import type { Log } from '../log.ts'
import type { Metrics } from '../metrics.ts'
import type { Engine } from '../engine.ts'
import { LevelLog } from '../level-log.ts'
import type { LogLimits } from '../level-log.ts'
import { findMember, openMember } from '../opening/open-member.ts'
import type { Storage } from '../opening/open-storage.ts'
import type { LogLimitOptions } from '../options.ts'
import { closedError } from '../refusals.ts'
import type { StoredLog } from '../volume/stored-log.ts'
import { exists } from '../volume/volume.ts'
import { newEntry, newPart } from '../writing/entry.ts'
import { appendRequest } from '../writing/request.ts'
import type { LogSet, SetAppend, SetBatch, SetTailOptions } from './log-set.ts'
import { parseLogOptions, parseName } from './options.ts'
import { tailOfSet } from './set-tail.ts'
import type { StandaloneLogs } from './standalone-logs.ts'

/** Dependencies of a {@link LevelLogSet}. */
export interface LevelLogSetParts {
  readonly storage: Storage
  readonly engine: Engine
  /** The defaults for every log. */
  readonly limits: LogLimits
  readonly metrics?: Metrics | undefined
  readonly clock: Clock
  /** Present in a caller's database. */
  readonly standalone: StandaloneLogs | undefined
}

/** The logs of one volume. Made by `openLogSet`. */
export class LevelLogSet implements LogSet {
  readonly #parts: LevelLogSetParts
  readonly #logs = new Map<string, LevelLog>()
  /** Names that are open, or being opened, created or deleted. */
  readonly #claimed = new Set<string>()
  readonly #closed = new AbortController()
  #closing: Promise<void> | undefined

  constructor(parts: LevelLogSetParts) {
    this.#parts = parts
  }

  get position(): number {
    return this.#parts.engine.position
  }

  async names(): Promise<string[]> {
    this.#checkOpen()
    const { engine, standalone } = this.#parts
    return [...((await standalone?.names()) ?? []), ...engine.volume.logs.keys()]
      .map((name) => Buffer.from(name))
      .toSorted((a, b) => a.length - b.length || Buffer.compare(a, b))
      .map(String)
  }

  async create(name: string): Promise<void> {
    const { volume } = this.#parts.engine
    await this.#claiming(name, async () => {
      if (volume.logs.has(name) || (await this.#standaloneOf(name)) !== undefined) throw exists(name)
      return this.#submit('create', volume.newLog(name))
    })
  }

  async open(name: string, options: LogLimitOptions = {}): Promise<Log> {
    const { storage, clock, metrics } = this.#parts
    const limits = parseLogOptions(this.#parts.limits, options)
    this.#claim(name)
    try {
      const forget = (): void => {
        this.#logs.delete(name)
        this.#claimed.delete(name)
      }
      const release = async (): Promise<void> => forget()
      const log = await ((await this.#standaloneOf(name))?.open(name, limits, forget) ??
        openMember(storage, name, { allowDamaged: false, limits, clock, metrics, release }))
      this.#logs.set(name, log)
      if (this.#closing === undefined) return log
      await log.close()
      throw closedError('the log set')
    } catch (error) {
      this.#claimed.delete(name)
      throw error
    }
  }

  async delete(name: string): Promise<void> {
    await this.#claiming(name, async () => {
      const standalone = await this.#standaloneOf(name)
      if (standalone !== undefined) return standalone.delete(name)
      const { stored } = findMember(this.#parts.storage, name)
      if (stored.observers.size > 0) throw locked(name)
      return this.#submit('delete', stored)
    })
  }

  append(appends: readonly SetAppend[], options?: { readonly signal?: AbortSignal }): Promise<Offset[][]> {
    return new Promise((resolve, reject) => {
      this.#checkOpen()
      onlyOptions('append', options, ['signal'])
      for (const append of appends) onlyOptions('append', append, ['log', 'batches', 'expectedEndOffset'])
      if (new Set(appends.map(({ log }) => log)).size < appends.length)
        throw new TypeError('append: a log is listed twice; put its batches into one element')
      const [first, ...others] = appends.map(({ log, batches, expectedEndOffset }) => {
        const { writer } = this.#parts.engine
        if (!(log instanceof LevelLog) || log.writer() !== writer)
          throw new TypeError(
            'append: `log` must be a log that this set opened, and not one created before the set',
          )
        return newPart(log, appendRequest(batches, log.limits.maxBatchBytes, expectedEndOffset), batches)
      })
      if (first === undefined) return resolve([])
      const done = (offsets: Offset[]): void => resolve([offsets, ...others.map(({ result }) => result)])
      const entry = newEntry(first.log, first.request, first.batches, done, reject, others)
      entry.signal = options?.signal
      this.#parts.engine.writer.submit(entry)
    })
  }

  tail(options?: SetTailOptions): AsyncIterable<SetBatch> {
    return tailOfSet(this.#parts.engine, this.#closed.signal, options)
  }

  async compact(): Promise<void> {
    this.#checkOpen()
    await this.#parts.engine.compact()
  }

  close(): Promise<void> {
    this.#closing ??= this.#close()
    return this.#closing
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close()
  }

  async #close(): Promise<void> {
    this.#closed.abort()
    await Promise.all([...this.#logs.values()].map((log) => log.close()))
    await this.#parts.storage.release()
  }

  async #standaloneOf(name: string): Promise<StandaloneLogs | undefined> {
    const { engine, standalone } = this.#parts
    return !engine.volume.logs.has(name) && (await standalone?.has(name)) === true ? standalone : undefined
  }

  #submit(kind: 'create' | 'delete', stored: StoredLog): Promise<unknown> {
    const { engine, limits } = this.#parts
    const target = { stored, limits, failure: undefined, failed: (): void => {} }
    return new Promise((resolve, reject) => {
      engine.writer.submit(newEntry(target, { kind, batchCount: 0, bytes: 0 }, undefined, resolve, reject))
    })
  }

  #checkOpen(): void {
    if (this.#closing !== undefined) throw closedError('the log set')
  }

  #claim(name: string): void {
    parseName(name)
    this.#checkOpen()
    if (this.#claimed.has(name)) throw locked(name)
    this.#claimed.add(name)
  }

  async #claiming(name: string, work: () => Promise<unknown>): Promise<void> {
    this.#claim(name)
    try {
      await work()
    } finally {
      this.#claimed.delete(name)
    }
  }
}

function locked(name: string): LogError {
  return new LogError('LOG_LOCKED', `the log '${name}' is open, or being created or deleted`, { name })
}
