import type { ByteWriter } from '../../schema/bytes/byte-writer.ts'
import type { Definition } from '../../schema/definition/parts.ts'
import { type Slot, slotsUsed } from '../../schema/definition/plan.ts'
import type { PeerSchema } from '../../schema/evolution/peer-schema.ts'
import type { Compiled } from '../apply/compiled.ts'
import { encodeResult } from '../commands/result.ts'
import type { Decision } from '../commands/run.ts'
import type { Leading } from '../commands/transaction.ts'
import type { State } from '../image/state.ts'
import { MigratingTableHandler, migrationPending } from './migrating-table-handler.ts'
import { Migrator } from './migrator.ts'
import { PendingRows } from './pending-rows.ts'

/** The multi-step command by which the leader migrates. No definition can have a command of this name. */
export const migrateCommand = '.migrate'

/** The migrations of a definition. Which of them are pending is part of the state. */
export class Migrations {
  readonly #compiled: Compiled
  readonly #tables: readonly MigratingTableHandler[]
  readonly #used = new Map<string, readonly Slot[]>()
  /** By the memories of a leader's term, so that a buffer is dropped with its term. */
  readonly #migrators = new WeakMap<object, Migrator>()

  constructor(compiled: Compiled) {
    this.#compiled = compiled
    this.#tables = compiled.handlers.filter((handler) => handler instanceof MigratingTableHandler)
  }

  /** Whether a table still waits for its migration. */
  arePending(state: State): boolean {
    return this.#tables.length > 0 && this.#pending(state).length > 0
  }

  /** Whether the hash of `state` may differ from that of members with the older definition. */
  isProvisional(state: State): boolean {
    return (
      this.#tables.length > 0 &&
      this.#pending(state).some(
        ({ slot }) => (state.images[slot.index] as PendingRows).contents.isProvisional,
      )
    )
  }

  /** Whether `command` uses a table that has migrations, directly or through an event or a scope. */
  affects(command: string): boolean {
    return this.#usedBy(command).length > 0
  }

  /** The name of a pending table that `command` uses. */
  awaitedBy(command: string, state: State): string | undefined {
    if (this.#tables.length === 0) return undefined
    return this.#usedBy(command).find(({ index }) => state.images[index] instanceof PendingRows)?.name
  }

  /** The name of a pending table whose migration one of `others` does not have. */
  blockedBy(others: readonly PeerSchema[], state: State): string | undefined {
    return this.#pending(state).find(({ slot, records }) =>
      others.some((other) => other.versionOf(slot.ids) < records.version),
    )?.slot.name
  }

  /**
   * Runs one step of {@link migrateCommand}.
   *
   * @throws STORE_UPGRADE_PENDING, STORE_MIGRATION_FAILED
   */
  step(state: State, leading: Leading, out: ByteWriter, fold: (records: Uint8Array) => State): Decision {
    const blocked = this.blockedBy(leading.others ?? [], state)
    if (blocked !== undefined) throw migrationPending(blocked)
    const known = this.#migrators.get(leading.memories)
    const migrator = known?.continues(state) ? known : new Migrator(this.#pending(state), state)
    this.#migrators.delete(leading.memories)
    const records = migrator.step()
    const next = records === undefined ? state : fold(records)
    if (records !== undefined) out.raw(records)
    migrator.applied(next)
    const again = this.arePending(next)
    if (again) this.#migrators.set(leading.memories, migrator)
    return {
      state: next,
      count: next.offset - state.offset,
      answer: encodeResult(undefined),
      refused: false,
      again,
    }
  }

  #usedBy(command: string): readonly Slot[] {
    const known = this.#used.get(command)
    const found = this.#compiled.plan.commands.get(command)
    if (known !== undefined || found === undefined) return known ?? []
    const all = slotsUsed(found.scope, found.command.uses as Definition)
    const used = this.#tables.map(({ slot }) => slot).filter((slot) => all.has(slot))
    this.#used.set(command, used)
    return used
  }

  #pending(state: State): MigratingTableHandler[] {
    return this.#tables.filter(({ slot }) => state.images[slot.index] instanceof PendingRows)
  }
}
