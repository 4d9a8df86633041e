import { command, table } from '@quorate/store'
import { z } from 'zod'

const units = table(1, { worker: z.string(), unit: z.int(), note: z.string() }, { key: ['worker', 'unit'] })
const assign = command(
  { units },
  { worker: z.string(), count: z.int(), note: z.string() },
  (tx, { count, ...row }) => {
    for (let unit = 0; unit < count; unit++) tx.units.set({ ...row, unit })
  },
)

/** The store whose rows the clients follow. */
export const definition = { units, assign }

/** What the node says of itself. */
export interface NodeReport {
  readonly address: string
  readonly usedBytes: number
  /** The errors that it has logged about `changes`. */
  readonly errors: number
}
