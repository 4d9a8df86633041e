import { hash } from 'node:crypto'
import { serialize } from 'node:v8'
import { command, type CommandAt, refuse } from '@quorate/store'
import { z } from 'zod'
import { checkId, limits } from '../limits.ts'
import { hasSession, type Moment, release, requestPlacement } from './hand-over.ts'
import { graceMs, leaveIfDrained } from './sweep.ts'
import type { MemberRow, Parts, Records } from './tables.ts'

/** Every request names its member, so that an authorization can restrict a principal to its own ids. */
const caller = { member: z.string(), secret: z.string().max(256) }
const inSession = { ...caller, session: z.int() }

const outcome = z.object({
  unit: z.string(),
  token: z.int(),
  /** `recovered`: it had failed, and has now run for a session timeout. `stuck`: it has not returned that long after its abort. */
  kind: z.enum(['stopped', 'failed', 'recovered', 'stuck']),
  error: z.string().max(limits.errorLength).optional(),
})

/** What a member reports about one start of a unit. */
export type Outcome = z.infer<typeof outcome>

/** The commands that `joinFleet` sends. */
export function memberCommands(parts: Parts, info: z.ZodUnknown, timeoutMs: number) {
  /** Opens a session, in the state `fenced`. A process that repeats the request gets the same session. */
  const join = command(parts, { ...caller, info }, (tx, { member: id, secret, info: given }, at) => {
    checkId(id)
    const known = tx.members.get(id)
    if (known !== undefined) {
      const isLive = hasSession(known, at)
      if (!isLive || !isOwner(known, secret, at)) {
        const isActive = isLive && known.silentMs === 0 && tx.leader.heardMs.has(known.session)
        return refuse('member-exists', { isActive, timeoutMs: known.timeoutMs })
      }
      hear(tx, known, at)
      return { id: known.session, timeoutMs: known.timeoutMs }
    }
    if (tx.members.size >= limits.members)
      return refuse('limit-exceeded', { limit: `a fleet has at most ${limits.members} members` })
    if (serialize(given).length > limits.infoBytes)
      return refuse('limit-exceeded', { limit: `the info of a member has at most ${limits.infoBytes} bytes` })
    const { offset: session, principal } = at
    const instance = hash('sha256', secret)
    tx.members.set({ id, state: 'fenced', session, principal, instance, timeoutMs, silentMs: 0, info: given })
    tx.loads.set({ member: id, units: 0, changedAt: session })
    tx.leader.heardMs.set(session, at.up)
    return { id: session, timeoutMs }
  })

  /**
   * Renews a session, and returns the member's state. It writes only if that changes. `applied` is the offset of the member's rows.
   *
   * A heartbeat does not count, and the state is `behind`, if the member lacks a change that was already made at its previous one.
   * Otherwise a member that receives no changes would keep its units forever.
   */
  const heartbeat = command(
    parts,
    { ...inSession, applied: z.int(), isStopping: z.boolean() },
    (tx, request, at) => {
      const member = memberOf(tx, request, at)
      // A member that is ahead of the log has its rows from a history that was lost.
      if (member === undefined || request.applied > at.offset) return refuse('session-over')
      const { id, session, state } = member
      const { mustApply } = tx.leader
      const isBehind = request.applied <= (mustApply.get(session) ?? session)
      // A fenced member holds nothing, and may need long to catch up.
      const counts = !isBehind || state === 'fenced'
      if (counts) hear(tx, member, at)
      if (!isBehind) mustApply.set(session, tx.loads.get(id)?.changedAt ?? session)
      const { offset, waitMs } = tx.lastRestore.get()
      const mayGoOnline = state === 'fenced' && !isBehind && offset === at.restoredAt && waitMs === 0
      const next = request.isStopping ? 'stopping' : mayGoOnline ? 'online' : state
      if (next !== state) {
        tx.members.patch(id, { state: next })
        requestPlacement(tx)
      }
      const isGone = next === 'stopping' && leaveIfDrained(tx, member)
      const isLeaderNew = at.up < graceMs(member)
      return { state: isGone ? 'gone' : counts ? next : 'behind', isLeaderNew } as const
    },
    // A member counts from when it sent the request.
    { answerDelayMs: 100, withFetch: true },
  )

  /** Hands over the units whose work has returned. The return of an earlier start changes nothing. */
  const report = command(
    parts,
    { ...inSession, outcomes: z.array(outcome).max(limits.unitsPerStep) },
    (tx, request, at) => {
      const member = memberOf(tx, request, at)
      if (member === undefined) return refuse('session-over')
      for (const { unit, token, kind, error = '' } of request.outcomes) {
        const assignment = tx.assignments.get([member.id, unit])
        const hasReturned = kind === 'stopped' || kind === 'failed'
        if (assignment === undefined || (hasReturned && assignment.token !== token)) continue
        if (kind === 'recovered') tx.failures.delete(unit)
        if (kind === 'failed' || kind === 'stuck') {
          const count = (tx.failures.get(unit)?.count ?? 0) + 1
          tx.failures.set({ unit, member: member.id, count, error })
          requestPlacement(tx)
        }
        if (hasReturned) release(tx, assignment, at)
      }
      if (member.state === 'stopping') leaveIfDrained(tx, member)
      return
    },
  )

  return { join, heartbeat, report }
}

function memberOf(
  tx: Records,
  request: { readonly member: string; readonly secret: string; readonly session: number },
  at: CommandAt & Moment,
): MemberRow | undefined {
  const member = tx.members.get(request.member)
  const isOpen = member?.session === request.session && hasSession(member, at)
  return isOpen && isOwner(member, request.secret, at) ? member : undefined
}

/** A voter's calls have no principal while it leads, so there the secret alone decides. */
function isOwner({ principal, instance }: MemberRow, secret: string, at: CommandAt): boolean {
  const isOther = principal !== undefined && at.principal !== undefined && principal !== at.principal
  return !isOther && instance === hash('sha256', secret)
}

function hear(tx: Records, { id, session, silentMs, timeoutMs }: MemberRow, { up, offset }: CommandAt): void {
  const { leader } = tx
  const firstMs = leader.firstHeardMs.get(session) ?? up
  const lastsNow = up - firstMs >= timeoutMs && !leader.lastedAt.has(session)
  leader.heardMs.set(session, up)
  leader.firstHeardMs.set(session, firstMs)
  if (lastsNow) leader.lastedAt.set(session, offset)
  if (leader.awaitsMember && (lastsNow || silentMs > 0)) {
    leader.awaitsMember = false
    leader.hasPlaced = false
  }
  // Later leaders must not count that missed time.
  if (silentMs > 0) tx.members.patch(id, { silentMs: 0 })
}
