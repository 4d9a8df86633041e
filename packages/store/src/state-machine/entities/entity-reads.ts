import { StoreError } from '../../errors.ts'
import { notPlain } from '../../schema/codecs/storable.ts'
import type { EventMetadata } from '../../schema/definition/events.ts'
import type { EventCatalog } from '../events/event-catalog.ts'
import type { EntityKey } from './entity-key.ts'
import type { EntityPlan } from './entity-plans.ts'

/** Gives a command the entities as they were before it. */
export interface EntitySource {
  /** @throws an {@link EntityPending} if it must be loaded first; why it cannot be read */
  before(plan: EntityPlan, key: EntityKey): unknown
  /** That of the events which the command writes. */
  metadata(): EventMetadata
}

/** A command needs an entity that is not loaded. Nothing was written; run it again after `loaded`, which never rejects. */
export class EntityPending extends Error {
  readonly loaded: Promise<unknown>

  constructor(loaded: Promise<unknown>) {
    super('the entity is being loaded, and the command will run again')
    this.loaded = loaded
  }
}

/** What a command has written so far. */
export interface OwnRecords {
  readonly records: Uint8Array
  /** The offset before them. */
  readonly after: number
  readonly now: number
}

/** An entity after `count` of the command's records, which end at `length`. */
interface Read {
  readonly plan: EntityPlan
  readonly before: unknown
  state: unknown
  count: number
  length: number
}

/** The entities of one running command. */
export class EntityReads {
  /** The first read that failed. It fails the command, even if that catches the error and decides without the entity. */
  failure: { readonly cause: unknown } | undefined
  readonly #catalog: EventCatalog
  readonly #source: EntitySource | undefined
  readonly #reads = new Map<string, Read[]>()

  constructor(catalog: EventCatalog, source: EntitySource | undefined) {
    this.#catalog = catalog
    this.#source = source
  }

  /** Loads an entity for the input of the command, so that the command need not start twice. */
  prepare(plan: EntityPlan, input: object): void {
    let key: EntityKey
    try {
      key = plan.keyOf(input)
    } catch {
      // The command passes a key of its own, or gets this error from `get`.
      return
    }
    this.#readOf(plan, key)
  }

  get(plan: EntityPlan, given: unknown, own: OwnRecords): unknown {
    const key = plan.keyOf(given)
    // The command starts again after a load, and must then find that state by the name of its key.
    if (!key.isCacheable) throw new TypeError(`the key of an entity in a command: ${notPlain(given).message}`)
    try {
      const read = this.#readOf(plan, key)
      if (read.length < own.records.length) this.#advance(read, key, own)
      return read.state
    } catch (cause) {
      this.failure ??= { cause }
      throw cause
    }
  }

  /** The records from `length` on were rolled back. */
  rollBack(length: number): void {
    for (const reads of this.#reads.values())
      for (const read of reads)
        if (read.length > length) Object.assign(read, { state: read.before, count: 0, length: 0 })
  }

  #readOf(plan: EntityPlan, key: EntityKey): Read {
    const { name } = key
    const reads = this.#reads.get(name) ?? []
    const known = reads.find((read) => read.plan === plan)
    if (known !== undefined) return known
    if (this.#source === undefined) {
      const message = 'a command that uses an entity runs only through `execute`; read an entity with `load`'
      throw new StoreError('STORE_COMMAND_MISPLACED', message)
    }
    const before = this.#source.before(plan, key)
    const read = { plan, before, state: before, count: 0, length: 0 }
    this.#reads.set(name, [...reads, read])
    return read
  }

  #advance(read: Read, key: EntityKey, { records, after, now: timeMs }: OwnRecords): void {
    const { plan } = read
    // A decoded event may keep a view of its bytes, and the transaction reuses them.
    read.count += this.#catalog.scan(Buffer.from(records.subarray(read.length)), (record, index) => {
      const { type, data, tags } = this.#catalog.decode(record)!
      const offset = after + read.count + index + 1
      if (offset <= plan.after || !plan.has({ type, tags }, key.tags)) return
      read.state = plan.evolve(
        read.state,
        {
          offset,
          timeMs,
          type,
          data,
          tags,
          metadata: this.#source!.metadata(),
        },
        key,
      )
    })
    read.length = records.length
  }
}
