import { backoffMs, type Clock, type Logger, type Random, sleep } from '@quorate/base'
import { KafkaProtocolError } from '@quorate/kafka-protocol'
import type { MachineKind } from '../machine/machine.ts'
import type { Settings } from '../settings.ts'
import { ActiveMachine } from './active-machine.ts'
import type { CoordinatorLog } from './coordinator-log.ts'

/** What every shard of a coordinator needs. */
export interface ShardContext {
  readonly settings: Settings
  readonly clock: Clock
  readonly random: Random
  readonly logger: Logger
}

const retryLimits = { minMs: 50, maxMs: 2_000 }

/** The last byte of a marker's key. */
const commitType = 1

/** One partition of an internal topic while this broker leads it. Loads its machine, and reloads it after a failed write. */
export class Shard<Event, Record> {
  /** Undefined while the machine is loading. */
  active: ActiveMachine<Event, Record> | undefined
  /** Whether a write may be on its way to the log without being part of the loaded state. */
  isDirty: boolean
  readonly #closing = new AbortController()
  readonly #kind: MachineKind<Event, Record>
  readonly #log: CoordinatorLog
  readonly #context: ShardContext
  readonly #onLoaded: ((active: ActiveMachine<Event, Record>) => void) | undefined

  /** @param isDirty - of this partition's previous shard on this broker */
  constructor(
    kind: MachineKind<Event, Record>,
    log: CoordinatorLog,
    isDirty: boolean,
    context: ShardContext,
    onLoaded?: (active: ActiveMachine<Event, Record>) => void,
  ) {
    this.#kind = kind
    this.#onLoaded = onLoaded
    this.#log = log
    this.isDirty = isDirty
    this.#context = context
    void this.#run()
  }

  close(): void {
    this.#closing.abort()
    this.#unload()
  }

  async #run(): Promise<void> {
    const { clock, random, logger } = this.#context
    const { signal } = this.#closing
    for (let attempt = 0; ; attempt++) {
      const err = await this.#load().then(
        (active) => {
          attempt = 0
          this.#onLoaded?.(active)
          return active.stopped
        },
        (error: unknown) => error,
      )
      const wasDirty = this.isDirty
      this.#unload()
      // A write that the disk refused is not in the log. A barrier after each would use up the reserve.
      if (err instanceof KafkaProtocolError && err.code === 'KAFKA_STORAGE_ERROR') this.isDirty = wasDirty
      if (signal.aborted) return
      logger[err instanceof KafkaProtocolError ? 'warn' : 'error'](
        { err },
        `the ${this.#kind.name} coordinator failed and reloads`,
      )
      await sleep(clock, backoffMs(attempt, random, retryLimits), signal).catch(() => undefined)
      if (signal.aborted) return
    }
  }

  async #load(): Promise<ActiveMachine<Event, Record>> {
    const { settings } = this.#context
    const { signal } = this.#closing
    const kind = this.#kind
    // Once the barrier is committed, every earlier write of this broker is in the log or lost.
    if (this.isDirty) await this.#log.append([kind.encode(kind.barrier)], true)
    const machine = kind.create(settings)
    await this.#log.replay((encoded, { isControl, isTransactional, producerId }) => {
      if (isControl) return machine.replayMarker?.(producerId, encoded.key?.at(-1) === commitType)
      const record = kind.decode(encoded)
      if (record !== undefined) machine.replay(record, isTransactional ? producerId : undefined)
    }, signal)
    signal.throwIfAborted()
    this.isDirty = false
    return (this.active = new ActiveMachine(kind, machine, this.#log, this.#context))
  }

  #unload(): void {
    this.isDirty ||= this.active?.hasUnacknowledgedWrite === true
    this.active?.stop()
    this.active = undefined
  }
}
