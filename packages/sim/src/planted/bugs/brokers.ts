import type { PlantedBug } from '../planted-bug.ts'

/** Bugs in controllers and brokers: liveness, leadership and fencing. */
export const brokerBugs: readonly PlantedBug[] = [
  {
    name: 'gives every broker a new session when another controller takes over',
    package: 'controller',
    edits: [{ file: 'state/heartbeats.ts', find: 'tx.silences.get(brokerId)?.silentMs ?? 0', replace: '0' }],
  },
  {
    name: 'ignores a heartbeat that follows missed heartbeats',
    package: 'controller',
    edits: [{ file: 'operations/brokers/heartbeat.ts', find: 'tx.silences.delete(brokerId)', replace: '' }],
  },
  {
    name: 'measures broker sessions with the wall clock',
    package: 'controller',
    edits: [
      {
        file: 'operations/brokers/fence-silent-brokers.ts',
        find: '(tx, { brokerId }, { up }) =>',
        replace: '(tx, { brokerId }, { now: up }) =>',
      },
      { file: 'operations/brokers/heartbeat.ts', find: 'atMs: at.up', replace: 'atMs: at.now' },
      { file: 'state/heartbeats.ts', find: '(tx) =>', replace: '(tx, { now }) =>' },
      { file: 'state/heartbeats.ts', find: 'const atMs = -(', replace: 'const atMs = now - (' },
    ],
  },
  {
    name: 'leaves a fenced broker in the ISR',
    package: 'controller',
    edits: [
      {
        file: 'operations/brokers/fence.ts',
        find: "sweep(tx, { brokerId, cause: 'away' }, most)",
        replace: 'sweep === undefined',
      },
    ],
  },
  {
    name: 'does not resume the work of the previous controller',
    package: 'controller',
    edits: [
      {
        file: 'operations/brokers/fence-silent-brokers.ts',
        find: 'takeOverSweeps(tx)',
        replace: '',
      },
    ],
  },
  {
    name: 'keeps serving when no controller responds',
    package: 'broker',
    edits: [
      {
        file: 'lifecycle/lifecycle-driver.ts',
        find: 'this.#state.isLetIn && this.#hasSession',
        replace: 'this.#state.isLetIn',
      },
      { file: 'lifecycle/lifecycle-driver.ts', find: "this.#feed({ type: 'session-expired' })", replace: '' },
    ],
  },
  {
    name: 'starts its session when the heartbeat response arrives',
    package: 'broker',
    edits: [
      {
        file: 'lifecycle/lifecycle-driver.ts',
        find: 'this.#renewSession(sentMs,',
        replace: 'this.#renewSession(clock.now(),',
      },
    ],
  },
  {
    name: 'does not add returning replicas to the ISR',
    package: 'broker',
    edits: [{ file: 'no-data.ts', find: 'reset || hasReturned', replace: 'reset' }],
  },
  {
    name: 'holds partitions that are no longer assigned to it',
    package: 'broker',
    edits: [
      {
        file: 'isr/partition-table.ts',
        find: 'let added = -deletes.length',
        replace: 'let added = 0',
      },
    ],
  },
  {
    name: 'requests an ISR change only once',
    package: 'broker',
    edits: [
      {
        file: 'isr/in-sync-sets.ts',
        find: 'for (const candidate of retry) this.#add(candidate)',
        replace: '',
      },
    ],
  },
  {
    name: 'reports a new disk as intact',
    package: 'broker',
    edits: [{ file: 'lifecycle/registration.ts', find: 'logDirs.includes(id)', replace: 'true' }],
  },
  {
    name: 'does not register again when its registration is gone',
    package: 'broker',
    edits: [
      {
        file: 'lifecycle/lifecycle-driver.ts',
        find: "return { type: 'registration-unknown' }",
        replace: "return { type: 'request-failed' }",
      },
    ],
  },
]
