import type { Definition } from '../../schema/definition/parts.ts'
import { type Plan, planOf, type Slot } from '../../schema/definition/plan.ts'
import { StoreError } from '../../errors.ts'
import { ByteReader } from '../../schema/bytes/byte-reader.ts'
import { ByteWriter } from '../../schema/bytes/byte-writer.ts'
import { TypeTable } from '../../schema/record.ts'
import { ValueError } from '../../schema/codecs/value-error.ts'
import type { EventView } from './event-access.ts'
import { MigratingTableHandler } from '../migrations/migrating-table-handler.ts'
import { EventHandler } from '../parts/event-handler.ts'
import { FoldHandler } from '../parts/fold-handler.ts'
import type { PartHandler } from '../parts/part-handler.ts'
import { TableHandler } from '../parts/table-handler.ts'
import { ValueHandler } from '../parts/value-handler.ts'

/** A definition that is ready to fold records and execute commands. */
export interface Compiled {
  readonly plan: Plan
  /** By slot. */
  readonly handlers: readonly PartHandler[]
  readonly types: TypeTable<PartHandler>
  /** What followed from events and is not hashed yet. Empty between two calls, as everything here is done at once. */
  readonly effects: ByteWriter
  /** Reads back what was written. */
  readonly reader: ByteReader
  /** By event, once it was folded. */
  readonly events: Map<Slot, EventView>
}

/** @throws STORE_DEFINITION_INVALID */
export function compile(definition: Definition): Compiled {
  const plan = planOf(definition)
  const handlers = plan.slots.map((slot) => explained(slot.name, () => handlerOf(slot)))
  const types = new TypeTable<PartHandler>()
  for (const handler of handlers) types.add(handler.slot.ids, handler)
  return { plan, handlers, types, effects: new ByteWriter(), reader: new ByteReader(), events: new Map() }
}

/** Runs `make`, and reports schema problems under the part's `name`. @throws STORE_DEFINITION_INVALID */
export function explained<T>(name: string, make: () => T): T {
  try {
    return make()
  } catch (error) {
    if (!(error instanceof ValueError)) throw error
    throw new StoreError('STORE_DEFINITION_INVALID', `${[name, ...error.path].join('.')}: ${error.message}`)
  }
}

function handlerOf(slot: Slot): PartHandler {
  const { part } = slot
  switch (part.kind) {
    case 'table':
      return part.migrations?.length
        ? new MigratingTableHandler(slot, part, part.migrations)
        : new TableHandler(slot, part)
    case 'value':
      return new ValueHandler(slot, part)
    case 'event':
      return new EventHandler(slot, part)
    case 'fold':
      return new FoldHandler(slot, part)
  }
}
