import { StoreError } from '../../errors.ts'
import { ByteWriter } from '../../schema/bytes/byte-writer.ts'
import { event } from '../../schema/definition/define.ts'
import type { StoredEvent } from '../../schema/definition/events.ts'
import type { Definition, Uses } from '../../schema/definition/parts.ts'
import { isPromise } from '../../state-machine/apply/is-promise.ts'
import { command } from '../../state-machine/commands/command.ts'
import { Engine } from '../../state-machine/engine.ts'
import type { State } from '../../state-machine/image/state.ts'
import type { Projection } from './projection.ts'

/** The result of applying events. */
export interface Applied {
  readonly state: State
  /** The first event whose handler threw. `state` has the events before it. */
  readonly failure?: { readonly event: StoredEvent; readonly cause: unknown }
}

const leading = { now: 0, up: () => 0, random: () => 0, memories: new Map() }

/** Runs the handlers of a projection as the `changes` of an event of its own, so that its tables work as a store's do. */
export class ProjectionMachine {
  readonly engine: Engine
  readonly #request: { readonly command: string; readonly input: Uint8Array }
  readonly #records = new ByteWriter(64)
  #events: readonly StoredEvent[] = []

  /** @throws STORE_DEFINITION_INVALID */
  constructor({ tables, handlers }: Projection<Uses>) {
    const Handled = event(0xffff_ffff, {}).changes(tables, (tx) => {
      for (const each of this.#events) {
        if (isPromise(handlers[each.type]?.(tx as never, each as never)))
          throw new StoreError(
            'STORE_COMMAND_ASYNC',
            'the handler returned a Promise; it must be synchronous',
          )
      }
    })
    const handle = command({ Handled }, {}, (tx) => tx.Handled({}))
    this.engine = new Engine<Definition>({ ...tables, '(handled)': Handled, '(handle)': handle })
    this.#request = { command: '(handle)', input: this.engine.encodeInput('(handle)', {}) }
  }

  apply(before: State, events: readonly StoredEvent[]): Applied {
    if (events.length === 0) return { state: before }
    try {
      return { state: this.#applyAll(before, events) }
    } catch {
      // An edited row is written when the next handler starts, so only single events show which one fails.
      return this.#applyEach(before, events)
    }
  }

  #applyEach(before: State, events: readonly StoredEvent[]): Applied {
    let state = before
    for (const each of events) {
      try {
        state = this.#applyAll(state, [each])
      } catch (cause) {
        return { state, failure: { event: each, cause } }
      }
    }
    return { state }
  }

  #applyAll(before: State, events: readonly StoredEvent[]): State {
    this.#events = events
    this.#records.length = 0
    try {
      return this.engine.decide(before, this.#request, leading, this.#records).state
    } finally {
      this.#events = []
    }
  }
}
