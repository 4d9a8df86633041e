import type { PlantedBug } from '../planted-bug.ts'

/** Bugs in sessions, which deduplicate proposals. */
export const sessionBugs: readonly PlantedBug[] = [
  {
    name: 'knows of sessions only what was committed while it led',
    edits: [
      {
        file: 'driver/sessions/session-table.ts',
        find: 'sequence === session.lastSequence + 1,',
        replace: 'sequence > 0,',
      },
      {
        file: 'driver/sessions/sessions.ts',
        find: 'this.table.apply(batch)',
        replace: 'if (this.#led !== undefined || batch.payload.byteLength === 16) this.table.apply(batch)',
      },
    ],
  },
  {
    name: 'treats a retried proposal as a new one',
    edits: [
      {
        file: 'driver/sessions/session-table.ts',
        find: 'sequence === session.lastSequence + 1,',
        replace: 'sequence > 0,',
      },
      {
        file: 'driver/sessions/sessions.ts',
        find: 'if (sequence === last + 1) {',
        replace: 'if (sequence <= last + 1) {',
      },
    ],
  },
  {
    name: 'forgets what it appended and has not applied',
    edits: [
      {
        file: 'driver/sessions/session-table.ts',
        find: 'sequence === session.lastSequence + 1,',
        replace: 'sequence > 0,',
      },
      {
        file: 'driver/sessions/sessions.ts',
        find: 'inFlight.push(',
        replace: 'if (sequence < 0) inFlight.push(',
      },
    ],
  },
  {
    name: 'accepts session proposals before it has applied earlier records',
    edits: [
      {
        file: 'driver/sessions/session-table.ts',
        find: 'sequence === session.lastSequence + 1,',
        replace: 'sequence > 0,',
      },
      {
        file: 'driver/sessions/sessions.ts',
        find: 'if (this.#led?.epoch === epoch && appliedOffset > this.#led.epochStart) return',
        replace: 'if (epoch > 0 && appliedOffset >= 0) return',
      },
    ],
  },
]
