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
const request = z.discriminatedUnion('kind', [
  z.object({
    kind: z.literal('acquire'),
    holder,
    leaseMs: z.number().positive(),
    after: z.int().nonnegative(),
  }),
  z.object({ kind: z.literal('renew'), holder }),
  z.object({ kind: z.literal('release'), holder }),
  advanceSchema
    .pick({ holder: true, from: true, offset: true, isReplay: true, readAt: true })
    .extend({ kind: z.literal('commit'), parks: z.boolean() }),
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

/** Handles the requests that release 0.5 knows. Their encoding must not change, so newer ones have a command of their own. */
export const consumer = command(
  { heard, messages },
  { name: consumerName, request },
  (tx, { name, request: asked }, at): ConsumerStatus => {
    const rows = new ConsumerRows(transactionOf(tx).systemRows, name)
    const lease = new ConsumerLease(rows, name, tx.heard, at)
    const { row } = rows
    if (asked.kind === 'release') rows.heardFrom(asked.holder)
    if (asked.kind === 'acquire') {
      // A process that sends `acquire` does not get the name while events are pending: it would handle later
      // events before them.
      if (lease.isFreeFor(asked.holder) && rows.pending.isEmpty)
        lease.grant({ position: row?.position ?? asked.after, holder: asked.holder, leaseMs: asked.leaseMs })
    } else if (asked.kind === 'release' && row?.holder === asked.holder) rows.set({ ...row, holder: 0 })
    else if (asked.kind === 'commit') {
      rows.assertAllows({ ...asked, name }, at.now)
      rows.advance(asked, asked.parks)
    } else if (asked.kind === 'replay' || asked.kind === 'discard')
      rows.changeParked(asked.kind, asked.offsets)
    else if (asked.kind === 'remove') {
      lease.remove()
      tx.messages.delete(name)
    }
    if (asked.kind === 'acquire' || asked.kind === 'renew') lease.renew(asked.holder)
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
