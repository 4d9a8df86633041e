import type { PlantedBug } from '../planted-bug.ts'

/** Bugs in sessions, locks, scheduled runs and session timing. */
export const coordinationBugs: readonly PlantedBug[] = [
  {
    name: 'forgets who claimed a run',
    package: 'coordination',
    edits: [{ file: 'records/runs.ts', find: 'tx.runs.set({ task, slot, claimant })', replace: '' }],
  },
  {
    name: 'treats a retried lock request as a new one',
    package: 'coordination',
    edits: [
      {
        file: 'records/ticket-commands.ts',
        find: 'if (tx.tickets.get([session, number]) !== undefined) continue',
        replace: '',
      },
      {
        file: 'locks/places.ts',
        find: `if (place.held !== undefined) continue
      if (place.askedIn === id) this.#look(place.request.name)
      else this.#ask(place)`,
        replace: 'this.#ask(place)',
      },
    ],
  },
  {
    name: 'names a session after its machine',
    package: 'coordination',
    edits: [
      {
        file: 'records/session-commands.ts',
        find: 'const id = at.offset',
        replace: 'const id = Number(/\\d+/.exec(session.instance))',
      },
    ],
  },
  {
    name: 'measures sessions with the wall clock',
    package: 'coordination',
    edits: [
      {
        file: 'records/session-commands.ts',
        find: '(tx, { id }, { up }) =>',
        replace: '(tx, { id }, { now: up }) =>',
      },
      { file: 'records/session-commands.ts', find: '(tx, _, { up }) =>', replace: '(tx, _, { now: up }) =>' },
      { file: 'records/session-commands.ts', find: 'at.up', replace: 'at.now' },
      {
        file: 'records/session-commands.ts',
        find: 'atMs.get(id), up',
        replace: 'atMs.get(id) ?? (atMs.set(id, up), up), up',
      },
    ],
  },
  {
    name: 'does not release unused locks',
    package: 'coordination',
    edits: [
      { file: 'locks/places.ts', find: 'if (unwanted.length > 0)', replace: 'if (unwanted.length < 0)' },
    ],
  },
  {
    name: 'begins work on the grant alone',
    package: 'coordination',
    edits: [
      { file: 'locks/places.ts', find: 'if (!this.#session.isValid) return', replace: '' },
      { file: 'locks/locks.ts', find: 'if (!hold.signal.aborted) return', replace: 'return' },
    ],
  },
  {
    name: 'halves session timeouts under a new leader',
    package: 'coordination',
    edits: [
      {
        file: 'session/silence.ts',
        find: 'heardMs ?? 0',
        replace: 'heardMs ?? -timeoutMs / 2',
      },
    ],
  },
  {
    name: 'detects a lost lock only with a timer',
    package: 'coordination',
    edits: [{ file: 'locks/hold.ts', find: 'if (!isAborted.call(signal)) check()', replace: 'void check' }],
  },
  {
    name: 'confirms renewals without confirming its leadership',
    package: 'store',
    application: 'instances',
    edits: [
      {
        file: 'node/leader/command-executor.ts',
        find: 'if (count === 0 && hasReceipt !== true) {',
        replace: `if (count === 0 && request.command === 'renew')
        return this.#pending.reply(waiting, { kind: 'answered', answer, offset: 0 })
      if (count === 0 && hasReceipt !== true) {`,
      },
    ],
  },
  {
    name: 'leaves no margin for clocks that drift',
    package: 'coordination',
    edits: [{ file: 'session/timing.ts', find: 'actsFor: 0.7,', replace: 'actsFor: 0.9,' }],
  },
  {
    name: 'counts its own pause against sessions',
    package: 'store',
    application: 'instances',
    edits: [
      {
        file: 'node/leader/leader-uptime.ts',
        find: 'longestTickMs = 2 * tickMs',
        replace: 'longestTickMs = Infinity',
      },
      {
        file: 'node/leader/leader-uptime.ts',
        find: 'unconfirmedMs = 1_000',
        replace: 'unconfirmedMs = Infinity',
      },
    ],
  },
]
