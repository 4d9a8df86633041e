import type { StoreError } from '../../errors.ts'
import { ByteWriter } from '../../schema/bytes/byte-writer.ts'
import type { Definition } from '../../schema/definition/parts.ts'
import { type Slot, slotsUsed } from '../../schema/definition/plan.ts'
import type { PeerSchema } from '../../schema/evolution/peer-schema.ts'
import type { Compiled } from '../apply/compiled.ts'
import { encodeResult } from '../commands/result.ts'
import type { Decision } from '../commands/run.ts'
import type { Leading } from '../commands/transaction.ts'
import type { State } from '../image/state.ts'
import { MigratingTableHandler, migrationPending } from './migrating-table-handler.ts'
import { rewriteSome } from './migrator.ts'
import { PendingRows } from './pending-rows.ts'

/** The multi-step command by which the leader migrates. No definition can have a command of this name. */
export const migrateCommand = '.migrate'

/** The input of {@link migrateCommand}. @param isOnline - whether commands may write between its steps */
export function migrateInput(isOnline: boolean): Uint8Array {
  return isOnline ? Uint8Array.of(1) : new Uint8Array()
}

/** The rows that one step converts. A step of the rewrite changes each of its rows in two maps. */
const convertedRows = 2500

/** The migrations of a definition. Which of them are pending is part of the state. */
export class Migrations {
  readonly #compiled: Compiled
  readonly #tables: readonly MigratingTableHandler[]
  readonly #used = new Map<string, readonly Slot[]>()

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

  /**
   * The name of a pending table that cannot be written yet.
   *
   * @param command - only among the tables that it uses
   * @param isConverted - false on a leader that is still converting the rows, where no pending table can be used
   */
  closedTable(state: State, isConverted: boolean, command?: string): string | undefined {
    if (this.#tables.length === 0) return undefined
    const used = command === undefined ? undefined : this.#usedBy(command)
    return this.#pending(state).find(
      (table) =>
        used?.includes(table.slot) !== false && !(isConverted && table.acceptsWrites(rowsOf(table, state))),
    )?.slot.name
  }

  /**
   * Converts and validates some rows of the pending tables, and writes nothing.
   *
   * @param hasRoom - is called after each row, and ends the step early with `false`
   * @returns whether all are converted
   */
  convertSome(state: State, hasRoom?: () => boolean): boolean {
    return this.#pending(state).every(
      (table) => rowsOf(table, state).convertSome(convertedRows, hasRoom) !== undefined,
    )
  }

  /** Why the migrations cannot run, once {@link convertSome} has returned true. */
  failure(state: State): StoreError | undefined {
    for (const table of this.#pending(state)) {
      const failure = rowsOf(table, state).convertSome(convertedRows)?.failure
      if (failure !== undefined) return failure
    }
    return undefined
  }

  /** The name of a pending table whose migration one of `others` does not have. */
  blockedBy(others: readonly PeerSchema[], state: State): string | undefined {
    return this.#pending(state).find(({ slot, records }) =>
      others.some((other) => other.versionOf(slot.ids) < records.version),
    )?.slot.name
  }

  /**
   * Runs one step of {@link migrateCommand}. It writes nothing until every row is converted and valid.
   *
   * @throws STORE_UPGRADE_PENDING, STORE_MIGRATION_FAILED
   */
  step(
    state: State,
    input: Uint8Array,
    leading: Leading,
    out: ByteWriter,
    fold: (records: Uint8Array) => State,
  ): Decision {
    const blocked = this.blockedBy(leading.others ?? [], state)
    if (blocked !== undefined) throw migrationPending(blocked)
    let next = state
    const [table] = this.#pending(state)
    if (table !== undefined && this.convertSome(state)) {
      const failure = this.failure(state)
      if (failure !== undefined) throw failure
      const records = new ByteWriter()
      const isOnline = input[0] === 1
      // One table is rewritten at a time, but all accept writes from the start.
      for (const other of isOnline ? this.#pending(state).slice(1) : [])
        if (rowsOf(table, state).contents.old.size > 0 && !rowsOf(other, state).contents.isOnline)
          other.writeOnlineMarker(records)
      rewriteSome(table, rowsOf(table, state), isOnline, records)
      next = fold(records.written())
      out.raw(records.written())
    }
    return {
      state: next,
      count: next.offset - state.offset,
      answer: encodeResult(undefined),
      refused: false,
      again: this.arePending(next),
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

function rowsOf({ slot }: MigratingTableHandler, state: State): PendingRows {
  return state.images[slot.index] as PendingRows
}
