import { type Clock, sleep } from '@quorate/base'
import type { SeededRandom } from '@quorate/base/testing'
import { check } from '../checks/violation.ts'
import type { HostedStateMachine } from '../cluster/application.ts'
import type { Monitor } from '../cluster/monitor.ts'
import type { RegisterMachine } from './register-machine.ts'

/** One of the ways in which a user may write the same state machine. */
export interface MachineForm {
  readonly snapshot: 'array' | 'generator' | 'async generator'
  /** The longest usual wait of an awaited `apply`, in milliseconds; undefined if `apply` is synchronous. */
  readonly applyMs: number | undefined
  /** The longest wait for a piece of an async generator, in milliseconds. */
  readonly pieceMs: number
  /** Draws the waits. */
  readonly random: SeededRandom
}

/** The form of all state machines of a run. */
export function drawForm(random: SeededRandom, fetchTimeoutMs: number): MachineForm {
  return {
    snapshot: random.pick(['array', 'generator', 'async generator'] as const),
    applyMs: random.chance(0.5) ? fetchTimeoutMs * random.pick([0.0005, 0.005]) : undefined,
    pieceMs: fetchTimeoutMs * random.pick([0.001, 0.05]),
    random,
  }
}

/** Writes `machine` in `form`. */
export function inForm(
  machine: RegisterMachine,
  { snapshot, applyMs, pieceMs, random }: MachineForm,
  { clock, monitor }: { readonly clock: Clock; readonly monitor: Monitor },
): HostedStateMachine {
  let isIterating = false
  let calledAt = 0
  function* generator(): Generator<Uint8Array, void, undefined> {
    monitor.check(() =>
      check(
        !isIterating,
        'the iterator of a snapshot is finished',
        () => 'the next snapshot begins before that',
      ),
    )
    monitor.check(() =>
      check(
        machine.appliedOffset === calledAt,
        'a snapshot is of what is committed',
        () => `the generator of the snapshot at ${calledAt} starts only at ${machine.appliedOffset}`,
      ),
    )
    monitor.reach.generatorSnapshots += 1
    isIterating = true
    try {
      yield* machine.snapshot()
    } finally {
      isIterating = false
    }
  }
  async function* asyncGenerator(): AsyncGenerator<Uint8Array, void, undefined> {
    for (const piece of generator()) {
      await sleep(clock, random() * pieceMs)
      yield piece
    }
  }
  const snapshots = { array: () => machine.snapshot(), generator, 'async generator': asyncGenerator }
  return {
    apply: (batches) => machine.apply(batches),
    leadership: () => machine.leadership(),
    snapshot() {
      calledAt = machine.appliedOffset
      return snapshots[snapshot]()
    },
    snapshotMade: () => machine.snapshotMade(),
    load: (contents, id) => machine.load(contents, id),
    // A rare long wait lets an election or the leader's snapshot arrive meanwhile. Two in a row make a leader hand over.
    ...(applyMs !== undefined && {
      applyDelayMs: () => random() * applyMs * (random.chance(0.02) && !monitor.mustKeepLeader ? 100 : 1),
    }),
  }
}
