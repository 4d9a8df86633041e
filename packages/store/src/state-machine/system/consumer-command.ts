import { z } from 'zod'
import { memory } from '../../schema/definition/define.ts'
import { nameFault } from '../../schema/tags.ts'
import { command } from '../commands/command.ts'
import { transactionOf } from '../commands/transaction.ts'
import { advanceSchema, ConsumerRows, type ParkedRow } from './consumer-rows.ts'

/** No definition can have a command of this name. */
export const consumerCommand = '.consumer'

const holder = advanceSchema.shape.holder
const offsets = z.array(z.int()).optional()
const request = z.discriminatedUnion('kind', [
  z.object({
    kind: z.literal('acquire'),
    holder,
    leaseMs: z.number().positive(),
    after: z.int().nonnegative(),
  }),
  z.object({ kind: z.literal('renew'), holder }),
  z.object({ kind: z.literal('release'), holder }),
  advanceSchema.omit({ name: true }).extend({ kind: z.literal('commit'), parks: z.boolean() }),
  z.object({ kind: z.literal('replay'), offsets }),
  z.object({ kind: z.literal('discard'), offsets }),
  z.object({ kind: z.literal('remove') }),
  z.object({ kind: z.literal('status') }),
])

/** What a process asks of a consumer. */
export type ConsumerRequest = z.output<typeof request>

/** A consumer after a request. */
export interface ConsumerStatus extends Pick<ParkedRow, 'due'> {
  /** Only `status` lists them. */
  readonly parked?: readonly number[]
  readonly holder: number
  readonly position: number
}

/** When each holder was last heard. A new leader gives every holder a whole lease. Only liveness depends on it. */
const heard = memory({}, () => new Map<string, { readonly holder: number; readonly upMs: number }>())

/** Handles every request about a consumer. */
export const consumer = command(
  { heard },
  { name: z.string().refine((name) => nameFault(name) === undefined), request },
  (tx, { name, request: asked }, at): ConsumerStatus => {
    const rows = new ConsumerRows(transactionOf(tx).systemRows, name)
    const { row } = rows
    const hear = (from: number): unknown => tx.heard.set(name, { holder: from, upMs: at.up })
    if (asked.kind === 'acquire') {
      const isOthers = row !== undefined && row.holder !== 0 && row.holder !== asked.holder
      if (isOthers && tx.heard.get(name)?.holder !== row.holder) hear(row.holder)
      const isFree = !isOthers || at.up - tx.heard.get(name)!.upMs >= row.leaseMs
      if (isFree && row?.holder !== asked.holder)
        rows.set({ position: row?.position ?? asked.after, holder: asked.holder, leaseMs: asked.leaseMs })
    } else if (asked.kind === 'release' && row?.holder === asked.holder) rows.set({ ...row, holder: 0 })
    else if (asked.kind === 'commit') rows.advance({ ...asked, name }, asked.parks)
    else if (asked.kind === 'replay' || asked.kind === 'discard') rows.setParked(changed(rows.parked, asked))
    else if (asked.kind === 'remove' && row !== undefined) {
      rows.set(undefined)
      tx.heard.delete(name)
    }
    const [{ holder: current = 0, position = 0 } = {}, { parked, due }] = [rows.row, rows.parked]
    if ('holder' in asked && asked.holder === current) hear(current)
    return { holder: current, position, due, ...(asked.kind === 'status' && { parked }) }
  },
)

function changed(
  { parked, due }: ParkedRow,
  asked: { readonly kind: 'replay' | 'discard'; readonly offsets?: readonly number[] | undefined },
): ParkedRow {
  const chosen = new Set(asked.offsets ?? parked)
  const without = (all: readonly number[]): number[] => all.filter((offset) => !chosen.has(offset))
  if (asked.kind === 'discard') return { parked: without(parked), due: without(due) }
  return { parked, due: parked.filter((offset) => chosen.has(offset) || due.includes(offset)) }
}
