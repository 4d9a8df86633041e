import type { PlantedBug } from '../planted-bug.ts'

function bug(name: string, file: string, find: string, replace: string): PlantedBug {
  return {
    name: `fleet: ${name}`,
    package: 'coordination',
    application: 'fleet',
    edits: [{ file, find, replace }],
  }
}

function changesBug(...edit: Parameters<typeof bug>): PlantedBug {
  return { ...bug(...edit), package: 'store' }
}

/** Bugs in fleets, and in the changes that clients follow. */
export const fleetBugs: readonly PlantedBug[] = [
  bug(
    'counts a lease from the response',
    'session/session.ts',
    'this.#renewed(sentMs)',
    'this.#renewed(clock.now())',
  ),
  {
    name: 'fleet: starts work from a stale cached image',
    package: 'coordination',
    application: 'fleet',
    // A member keeps the rows of its earlier session, and trusts them.
    edits: [
      {
        file: 'fleet/member/runs.ts',
        find: 'stored?.session === session.id ? stored : undefined',
        replace: 'stored',
      },
      { file: 'fleet/member/member.ts', find: 'if (this.#applied === 0) return', replace: 'return' },
    ],
  },
  bug(
    'starts a unit before its release',
    'fleet/records/hand-over.ts',
    'tx.assignments.patch([owner, id], { isRevoked: true })',
    'release(tx, tx.assignments.get([owner, id]), at)',
  ),
  bug('reports work before it has returned', 'fleet/member/runs.ts', 'if (!run.hasReturned) return\n', ''),
  bug('does not wait after a restore', 'fleet/records/sweep.ts', 'waitMs: longestMs', 'waitMs: 0'),
  bug('writes every heartbeat', 'fleet/records/member-commands.ts', 'if (silentMs > 0) tx', 'tx'),
  bug(
    'ends the sessions that a new leader has not heard from',
    'fleet/records/sweep.ts',
    'judgeSilence(member, heardMs.get(session), up,',
    'judgeSilence(member, heardMs.get(session) ?? -member.timeoutMs, up,',
  ),
  changesBug(
    'serves a client from a stale cached image',
    'features/changes/node/change-session.ts',
    'new ChangePages(state, this.selection,',
    'new ChangePages((this.cached ??= state), this.selection,',
  ),
  changesBug(
    'omits a deletion from a delta',
    'features/changes/node/recent-changes.ts',
    'const recent = { ...changed,',
    'const recent = { ...changed, existed: false,',
  ),
  changesBug(
    'resumes a client from keys that it no longer has',
    'features/changes/node/recent-changes.ts',
    'if (start <= after) return keysAfter',
    'return keysAfter',
  ),
]
