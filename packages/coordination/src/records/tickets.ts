import { table } from '@quorate/store'
import type { Row, TableImage } from '@quorate/store'
import { z } from 'zod'

const fields = {
  session: z.int(),
  /** The instance's own number for it. */
  number: z.int(),
  name: z.string(),
  /** Its offset in the log, which orders the queue and is the fencing token. */
  token: z.int(),
  /** The maximum number of holders that it accepts, including itself. */
  limit: z.int(),
  /** Milliseconds since 1970 by the leader's clock, for people to read. */
  queuedAt: z.int(),
  /** For a waiter at a barrier: whether the barrier is open. */
  isReleased: z.boolean().optional(),
}

/** Places in queues, with the holders first. */
export const tickets = table(2, fields, { key: ['session', 'number'], index: [['name', 'token']] })

/** A place in a queue. */
export type Ticket = Row<typeof fields>
/** All places, as an image or a command has them. */
export type Tickets = TableImage<
  typeof fields,
  readonly ['session', 'number'],
  undefined,
  readonly ['name', 'token']
>

/** The places in the queue of `name`, from the front. */
export function queueOf(all: Tickets, name: string): Iterable<Ticket> {
  return all.by(['name', 'token']).prefix([name])
}

/**
 * The holders of `name`. A ticket holds if fewer tickets are ahead of it than the smallest `limit` among them and itself. This
 * rule gives locks, semaphores and read-write locks, and no other ticket can displace a holder.
 *
 * @param isOver - whether a ticket is being released, and so is ignored
 */
export function* holdersOf(
  all: Tickets,
  name: string,
  isOver: (ticket: Ticket) => boolean = () => false,
): Generator<Ticket, void, undefined> {
  let ahead = 0
  let limit = Infinity
  for (const ticket of queueOf(all, name)) {
    if (isOver(ticket)) continue
    limit = Math.min(limit, ticket.limit)
    if (ahead >= limit) return
    yield ticket
    ahead += 1
  }
}

/** Whether a new ticket with `limit` at the end of the queue of `name` would hold the lock. */
export function isFree(all: Tickets, name: string, limit: number): boolean {
  let ahead = 0
  let most = limit
  for (const ticket of queueOf(all, name)) {
    most = Math.min(most, ticket.limit)
    ahead += 1
  }
  return ahead < most
}
