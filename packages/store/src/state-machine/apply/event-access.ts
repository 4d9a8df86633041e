import type { RowsUpdate } from '../../schema/definition/rows.ts'
import { StoreError } from '../../errors.ts'
import type { Access, PartHandler, Shown } from '../parts/part-handler.ts'
import type { View } from './view.ts'

/** What an event's `changes` are called with. */
export interface EventView {
  readonly access: EventAccess
  readonly view: View
}

/** The `tx` of an event's `changes`. Most records are events, so it is created once and bound to the current fold. */
export class EventAccess implements Access {
  readonly isRecorded = false
  readonly #name: string
  #lent: Access | undefined

  /** @param name of the event, for messages */
  constructor(name: string) {
    this.#name = name
  }

  /** Binds to `access`. @returns the previous binding, to be restored */
  lend(access: Access | undefined): Access | undefined {
    const before = this.#lent
    this.#lent = access
    return before
  }

  image(handler: PartHandler): unknown {
    return this.#access.image(handler)
  }
  lasting(handler: PartHandler): unknown {
    return this.#access.lasting(handler)
  }
  write(handler: PartHandler, record: Shown): void {
    this.#access.write(handler, record)
  }
  update(handler: PartHandler, update: RowsUpdate<unknown>): void {
    this.#access.update(handler, update)
  }
  postpone(settle: () => void): void {
    this.#access.postpone(settle)
  }

  get #access(): Access {
    if (this.#lent !== undefined) return this.#lent
    throw new StoreError(
      'STORE_WRITE_MISPLACED',
      `the changes of ${this.#name} have returned; their tx cannot be used afterwards`,
    )
  }
}
