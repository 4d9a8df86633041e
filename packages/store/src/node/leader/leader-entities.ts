import type { Clock } from '@quorate/base'
import { StoreError } from '../../errors.ts'
import { decodeMetadata } from '../../protocol/history/call-options.ts'
import type { EntityKey } from '../../state-machine/entities/entity-key.ts'
import type { EntityPlan } from '../../state-machine/entities/entity-plans.ts'
import { EntityPending, type EntitySource } from '../../state-machine/entities/entity-reads.ts'
import type { CachedEntity, EntityCache } from '../entities/entity-cache.ts'
import type { Eraser } from './eraser.ts'
import type { PendingCommand } from './pending-command.ts'
import type { UncommittedEvents } from './uncommitted-events.ts'

/** Dependencies of {@link LeaderEntities}. */
export interface LeaderEntitiesOptions {
  readonly cache: EntityCache
  /** The offset of the committed image. */
  readonly committed: () => number
  /** Milliseconds for which a call waits for its entities. */
  readonly waitMs: number
  readonly clock: Clock
}

/** A command that has waited for an entity. */
interface Wait {
  readonly dueMs: number
  /** Other commands may evict what this one has loaded before it has all that it needs. */
  readonly held: Map<string, CachedEntity>
  failure?: { readonly cause: unknown }
}

const noBytes = new Uint8Array()

/** Gives the commands of one term their entities, with the events that are not committed yet. */
export class LeaderEntities {
  readonly #options: LeaderEntitiesOptions
  readonly #uncommitted: UncommittedEvents
  readonly #eraser: Pick<Eraser, 'uncommitted'>
  readonly #waits = new WeakMap<PendingCommand, Wait>()
  #epoch: object = {}

  constructor(
    options: LeaderEntitiesOptions,
    uncommitted: UncommittedEvents,
    eraser: Pick<Eraser, 'uncommitted'>,
  ) {
    this.#eraser = eraser
    this.#options = options
    this.#uncommitted = uncommitted
  }

  /** Uncommitted events are void, and others will take their offsets. */
  rolledBack(): void {
    this.#epoch = {}
  }

  /** @param newest - the offset of the state on which `pending` runs */
  sourceFor(pending: PendingCommand, newest: number): EntitySource {
    return new CallEntities(this, pending, newest)
  }

  /** A step of `pending` has run, and the next may wait as long again. */
  ran(pending: PendingCommand): void {
    this.#waits.delete(pending)
  }

  /** See `EntitySource.before`. */
  before(pending: PendingCommand, newest: number, plan: EntityPlan, key: EntityKey): unknown {
    const { cache } = this.#options
    const wait = this.#waits.get(pending)
    if (wait?.failure !== undefined) throw wait.failure.cause
    if (this.#eraser.uncommitted !== undefined) throw this.#pending(pending, this.#eraser.uncommitted)
    const entry = cache.entryOf(plan, key, wait?.held)
    const committed = this.#options.committed()
    const { fold, ahead } = entry
    const isAhead = ahead?.epoch === this.#epoch && ahead.reached > entry.committed.reached
    if (isAhead && ahead.reached <= committed) entry.committed = ahead
    const from =
      isAhead && ahead.reached > committed ? ahead : cache.catchUp(entry, key, committed) && entry.committed
    if (from === false) throw this.#pending(pending, this.#await(pending, entry, key))
    this.#uncommitted.retain(committed, newest)
    const entries = this.#uncommitted.matching(fold.query[0]!, from.reached)
    const { state, last, reached } = fold.advance(key, from, { entries, reached: newest })
    entry.ahead = { state, last, reached, epoch: this.#epoch }
    cache.keep(entry)
    wait?.held.set(entry.name, entry)
    return state
  }

  /** Other commands run during the wait, so the options of the call are checked again. */
  #pending({ checked }: PendingCommand, wait: Promise<unknown>): EntityPending {
    if (checked !== undefined) checked.isAdmitted = false
    return new EntityPending(wait)
  }

  #await(pending: PendingCommand, entry: CachedEntity, key: EntityKey): Promise<void> {
    const { cache, clock, waitMs } = this.#options
    const wait: Wait = this.#waits.getOrInsertComputed(pending, () => ({
      dueMs: clock.now() + waitMs,
      held: new Map(),
    }))
    wait.held.set(entry.name, entry)
    return new Promise((resolve) => {
      const end = (failure?: Wait['failure']): void => {
        if (failure !== undefined) wait.failure ??= failure
        cancel()
        resolve()
      }
      const cancel = clock.setTimer(Math.max(0, wait.dueMs - clock.now()), () =>
        end({ cause: stillLoading() }),
      )
      cache.load(entry, key).then(
        () => end(),
        (cause: unknown) => end({ cause }),
      )
    })
  }
}

/** The entities as one execution of a command sees them. */
class CallEntities implements EntitySource {
  readonly #entities: LeaderEntities
  readonly #pending: PendingCommand
  readonly #newest: number

  constructor(entities: LeaderEntities, pending: PendingCommand, newest: number) {
    this.#entities = entities
    this.#pending = pending
    this.#newest = newest
  }

  before(plan: EntityPlan, key: EntityKey): unknown {
    return this.#entities.before(this.#pending, this.#newest, plan, key)
  }

  metadata(): ReturnType<EntitySource['metadata']> {
    return decodeMetadata(this.#pending.request.options?.metadata ?? noBytes)
  }
}

function stillLoading(): StoreError {
  const message = 'the leader is still loading an entity; the command was not executed. Retry later'
  return new StoreError('STORE_INDEX_PENDING', message)
}
