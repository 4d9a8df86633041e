import { command, refuse } from '@quorate/store'
import { z } from 'zod'
import { judgeSilence } from '../session/silence.ts'
import { lookEveryMs, timing } from '../session/timing.ts'
import { heard, leaders, sessions } from './sessions.ts'
import { tickets } from './tickets.ts'

/** Ends a session and releases all its places. */
export const close = command({ sessions, tickets, heard }, { id: z.int() }, (tx, { id }) => {
  const given = [...tx.tickets.prefix([id])]
  for (const { session, number } of given) tx.tickets.delete([session, number])
  tx.sessions.delete(id)
  tx.heard.atMs.delete(id)
})

/** Opens a session for an instance, replacing its previous one. */
export const open = command(
  { sessions, tickets, heard },
  { instance: z.string(), opening: z.int(), timeoutMs: z.int().positive(), info: z.unknown() },
  (tx, session, at) => {
    const earlier = [...tx.sessions.where({ instance: session.instance })]
    for (const { id, opening } of earlier) {
      // A delayed request must not end a newer session.
      if (opening >= session.opening) return refuse('late')
      close(tx, { id })
    }
    const id = at.offset
    tx.sessions.set({ ...session, id })
    tx.heard.atMs.set(id, at.up)
    return id
  },
)

/** Usually writes nothing. It returns once a majority has confirmed the leader after the request arrived. */
export const renew = command(
  { sessions, heard },
  { id: z.int() },
  (tx, { id }, { up }) => {
    const session = tx.sessions.get(id)
    if (session === undefined) return refuse('session-over')
    tx.heard.atMs.set(id, up)
    // Later leaders must not count that missed time.
    if (session.silentMs > 0) tx.sessions.patch(id, { silentMs: 0 })
    return
  },
  // A process counts from when it sent the request.
  { answerDelayMs: 100 },
)

/** Replaces the `info` of an instance. */
export const describe = command({ sessions }, { id: z.int(), info: z.unknown() }, (tx, { id, info }) => {
  if (tx.sessions.get(id) === undefined) return refuse('session-over')
  tx.sessions.patch(id, { info })
  return
})

/** Ends the sessions that were not renewed in time. */
export const endSilent = command(
  { sessions, tickets, leaders, heard },
  {},
  (tx, _, { up }) => {
    const { atMs, earlierLeaders } = tx.heard
    // Check this every time: a leader's writes during a failed leadership transfer are discarded.
    if (tx.leaders.get() === earlierLeaders) tx.leaders.set(earlierLeaders + 1)
    const all = [...tx.sessions]
    for (const session of all) {
      const { id, timeoutMs } = session
      // The first check prompts all sessions to renew.
      const graceMs = lookEveryMs + timing.unansweredAfter * timeoutMs
      const verdict = judgeSilence(session, atMs.get(id), up, graceMs)
      if (verdict === undefined) continue
      if (verdict.isOver) close(tx, { id })
      else {
        tx.sessions.patch(id, { silentMs: verdict.silentMs })
        atMs.set(id, up)
      }
    }
  },
  { every: lookEveryMs },
)
