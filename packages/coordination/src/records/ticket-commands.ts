import { command, refuse } from '@quorate/store'
import { z } from 'zod'
import { sessions } from './sessions.ts'
import { isFree, queueOf, tickets } from './tickets.ts'

/** A request for a place in a queue. The instance retries it until it has a result. */
const place = { number: z.int(), name: z.string() }

/**
 * Releases places, held or waiting, and then takes others: a release is often followed by the next request.
 *
 * Returns the numbers of requests that would have had to wait but asked not to. They get no place.
 */
export const changePlaces = command(
  { sessions, tickets },
  {
    session: z.int(),
    left: z.array(z.int()),
    wanted: z.array(z.object({ ...place, limit: z.int().positive(), waits: z.boolean() })),
  },
  (tx, { session, left, wanted }, at) => {
    if (wanted.length > 0 && tx.sessions.get(session) === undefined) return refuse('session-over')
    for (const number of left) tx.tickets.delete([session, number])
    const held: number[] = []
    for (const { waits, ...ticket } of wanted) {
      const { number, name, limit } = ticket
      if (tx.tickets.get([session, number]) !== undefined) continue
      if (waits || isFree(tx.tickets, name, limit))
        tx.tickets.set({ ...ticket, session, token: at.offset, queuedAt: at.now })
      else held.push(number)
    }
    return held
  },
)

/** Arrives at the barrier `name`, which opens once `parties` callers are waiting. */
export const arrive = command(
  { sessions, tickets },
  { session: z.int(), ...place, parties: z.int().positive() },
  (tx, { parties, ...wanted }, { offset, now }) => {
    const { session, number, name } = wanted
    if (tx.tickets.get([session, number]) !== undefined) return
    if (tx.sessions.get(session) === undefined) return refuse('session-over')
    tx.tickets.set({
      ...wanted,
      limit: Number.MAX_SAFE_INTEGER,
      token: offset,
      queuedAt: now,
      isReleased: false,
    })
    const waiting = [...queueOf(tx.tickets, name)].filter(({ isReleased }) => isReleased === false)
    if (waiting.length < parties) return
    for (const ticket of waiting) tx.tickets.patch([ticket.session, ticket.number], { isReleased: true })
    return
  },
)
