import { z } from 'zod'
import { memory } from '../../schema/definition/define.ts'
import { nameFault } from '../../schema/tags.ts'
import { command } from '../commands/command.ts'
import { transactionOf } from '../commands/transaction.ts'
import { ConsumerLease, heard } from './consumer-lease.ts'
import { advanceSchema, ConsumerRows, type ParkedRow } from './consumer-rows.ts'

/** No definition can have a command of this name. */
export const consumerCommand = '.consumer'

export const consumerName = z.string().refine((name) => nameFault(name) === undefined)

const holder = advanceSchema.shape.holder
const offsets = z.array(z.int()).optional()
/** A kind that is no longer valid. A request is sent with the position of its kind, so each keeps its place. */
const retired = <Kind extends string>(kind: Kind) => z.object({ kind: z.literal(kind) }).refine(() => false)

const request = z.discriminatedUnion('kind', [
  retired('acquire'),
  retired('renew'),
  z.object({ kind: z.literal('release'), holder }),
  retired('commit'),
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

/** The message of each consumer's last failure. It can hold personal data, so it stays out of the log. */
export const messages = memory(
  {},
  () => new Map<string, { readonly offset: number; readonly message: string }>(),
)

/** Handles a {@link ConsumerRequest}. Release 0.13 sends these under this command, and all others under `consumersCommand`. */
export const consumer = command(
  { heard, messages },
  { name: consumerName, request },
  (tx, { name, request: asked }, at): ConsumerStatus => {
    const rows = new ConsumerRows(transactionOf(tx).systemRows, name)
    const { row } = rows
    if (asked.kind === 'release') {
      rows.heardFrom(asked.holder)
      if (row?.holder === asked.holder) rows.set({ ...row, holder: 0 })
    } else if (asked.kind === 'replay' || asked.kind === 'discard')
      rows.changeParked(asked.kind, asked.offsets)
    else if (asked.kind === 'remove') {
      new ConsumerLease(rows, name, tx.heard, at).remove()
      tx.messages.delete(name)
    }
    const { holder: current = 0, position = 0 } = rows.row ?? {}
    const { parked, due } = rows.parked
    return {
      holder: current,
      position,
      due,
      ...(asked.kind === 'status' && { parked, position: rows.settled }),
    }
  },
)
