import { z } from 'zod'
import { command } from '../commands/command.ts'
import { transactionOf } from '../commands/transaction.ts'
import type { State } from '../image/state.ts'
import { systemRowsOf } from './system-rows.ts'

/** No definition can have a command of this name. */
export const idCommand = '.id'

const key = 'id'

export function idOf({ carried }: Pick<State, 'carried'>): string | undefined {
  return systemRowsOf(() => carried).get(key) as string | undefined
}

/** Gives the store an id, unless it has one. @returns the store's id */
export const assignId = command({}, { id: z.string().min(1).max(100) }, (tx, { id }) => {
  const rows = transactionOf(tx).systemRows
  if (rows.get(key) === undefined) rows.set(key, id)
  return rows.get(key) as string
})
