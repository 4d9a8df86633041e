import assert from 'node:assert/strict'
import { type Batch, BatchAttribute, nextOffset, type SnapshotId } from '@quorate/base'
import { PieceReader } from '../driver/snapshots/piece-reader.ts'
import type { StateMachine } from '../ports.ts'

/** A new, empty state machine, and a way to compare it with another. */
export interface StateMachineUnderTest {
  readonly stateMachine: StateMachine
  /** The state that must be equal on every node, as plain data or a promise of it. */
  readonly state: () => unknown
}

/** Options of {@link stateMachineConformance}. */
export interface StateMachineConformanceOptions {
  /** Registers a test with the runner. It fails if the function rejects. */
  readonly test: (name: string, run: () => Promise<void>) => unknown
  /** Creates a state machine. It is called several times per scenario. */
  readonly create: () => StateMachineUnderTest | Promise<StateMachineUnderTest>
  /** Payloads that may be proposed, in this order, with the number of records in each. At least three that change the state. */
  readonly proposals: readonly { readonly payload: Uint8Array; readonly count?: number }[]
}

type Make = StateMachineConformanceOptions['create']

interface Scenario {
  readonly name: string
  readonly nameIfAwaited?: string
  readonly needsSnapshots?: boolean
  run(create: Make, batches: readonly Batch[]): Promise<void>
}

const controlPayload = new TextEncoder().encode('{"type":"leader-change"}')

/** A log of these proposals as two successive leaders would write it, each starting with a control batch. */
function logOf(proposals: StateMachineConformanceOptions['proposals']): Batch[] {
  const half = Math.ceil(proposals.length / 2)
  const batches: Batch[] = []
  const append = (epoch: number, attributes: number, payload: Uint8Array, count = 1): void => {
    const baseOffset = batches.length === 0 ? 0 : nextOffset(batches.at(-1) as Batch)
    const timestampMs = 1_700_000_000_000 + baseOffset
    batches.push({ baseOffset, count, epoch, attributes, timestampMs, payload })
  }
  for (const [index, { payload, count }] of proposals.entries()) {
    if (index % half === 0) append(1 + index / half, BatchAttribute.control, controlPayload)
    // Copied, so that a state machine that modifies it fails only its own test.
    append(1 + Math.floor(index / half), 0, Uint8Array.prototype.slice.call(payload), count)
  }
  return batches
}

/** Returns what Raft would wait for. */
function apply(stateMachine: StateMachine, batches: readonly Batch[]): unknown {
  const returned: unknown = stateMachine.apply(batches)
  return stateMachine.awaitsApply === true ? returned : undefined
}

async function assertSameState(
  actual: StateMachineUnderTest,
  expected: StateMachineUnderTest,
  message?: string,
): Promise<void> {
  assert.deepEqual(await actual.state(), await expected.state(), message)
}

/** A new state machine that has applied `batches`, `size` per call. */
async function grown(create: Make, batches: readonly Batch[], size: number): Promise<StateMachineUnderTest> {
  const grown = await create()
  for (let at = 0; at < batches.length; at += size)
    await apply(grown.stateMachine, batches.slice(at, at + size))
  return grown
}

/** The pieces of a snapshot, read as Raft reads them. The batches `meanwhile` are applied after the first is requested. */
async function takeSnapshot(stateMachine: StateMachine, meanwhile?: readonly Batch[]): Promise<Uint8Array[]> {
  const reader = new PieceReader(stateMachine)
  try {
    if (meanwhile !== undefined) await apply(stateMachine, meanwhile)
    const pieces: Uint8Array[] = []
    for (let piece = await reader.next(); piece !== undefined; piece = await reader.next()) pieces.push(piece)
    return pieces
  } finally {
    await reader.release()
  }
}

async function* inPieces(bytes: Uint8Array, size: number): AsyncGenerator<Uint8Array, void, undefined> {
  for (let at = 0; at < bytes.byteLength; at += size) yield bytes.subarray(at, at + size)
}

function idAfter(batches: readonly Batch[]): SnapshotId {
  const last = batches.at(-1) as Batch
  return { endOffset: nextOffset(last), epoch: last.epoch }
}

/** A new state machine, loaded from the snapshot of one that applied `batches`. */
async function restored(create: Make, batches: readonly Batch[], size = 7): Promise<StateMachineUnderTest> {
  const { stateMachine } = await grown(create, batches, 1)
  const bytes = Buffer.concat(await takeSnapshot(stateMachine))
  const target = await create()
  await target.stateMachine.load?.(inPieces(bytes, size), idAfter(batches))
  return target
}

const scenarios: readonly Scenario[] = [
  {
    name: 'the proposals change the state, so the other tests are meaningful',
    async run(create, batches) {
      const empty = await create()
      const full = await grown(create, batches, 1)
      assert.notDeepEqual(await full.state(), await empty.state())
    },
  },
  {
    name: 'the same log gives the same state, however it is split into calls',
    async run(create, batches) {
      const one = await grown(create, batches, 1)
      for (const size of [1, 2, 3, batches.length]) {
        await assertSameState(await grown(create, batches, size), one, `${size} in a call`)
      }
    },
  },
  {
    name: 'apply and leadership are synchronous',
    nameIfAwaited: 'leadership is synchronous',
    async run(create, batches) {
      const { stateMachine } = await create()
      const returned: unknown = stateMachine.apply(batches)
      if (stateMachine.awaitsApply === true) await returned
      else assert.equal(returned, undefined, '`apply` must return nothing, unless `awaitsApply` is set')
      assert.equal(stateMachine.leadership({ epoch: 1, leaderId: 1 }), undefined)
    },
  },
  {
    name: 'leadership is not part of the state',
    async run(create, batches) {
      const plain = await grown(create, batches, 1)
      const told = await create()
      told.stateMachine.leadership({ epoch: 0, leaderId: undefined })
      for (const batch of batches) {
        await apply(told.stateMachine, [batch])
        told.stateMachine.leadership({ epoch: batch.epoch, leaderId: batch.baseOffset % 2 })
      }
      await assertSameState(told, plain)
    },
  },
  {
    name: 'apply does not modify its batches',
    async run(create, batches) {
      const before = batches.map((batch) => ({ ...batch, payload: [...batch.payload] }))
      await grown(create, batches, 2)
      assert.deepEqual(
        batches.map((batch) => ({ ...batch, payload: [...batch.payload] })),
        before,
      )
    },
  },
  {
    name: 'a snapshot transfers the state, in pieces of any size',
    needsSnapshots: true,
    async run(create, batches) {
      const original = await grown(create, batches, 1)
      for (const size of [1, 7, 1_000_000]) {
        const copy = await restored(create, batches, size)
        await assertSameState(copy, original, `pieces of ${size} bytes`)
      }
    },
  },
  {
    name: 'a snapshot and the rest of the log give the same state as a full replay',
    needsSnapshots: true,
    async run(create, batches) {
      const whole = await grown(create, batches, 1)
      for (let at = 1; at < batches.length; at += 1) {
        const copy = await restored(create, batches.slice(0, at))
        await apply(copy.stateMachine, batches.slice(at))
        await assertSameState(copy, whole, `a snapshot after ${at} batches`)
      }
    },
  },
  {
    name: 'loading a snapshot replaces the previous state',
    needsSnapshots: true,
    async run(create, batches) {
      const first = batches.slice(0, 2)
      const bytes = Buffer.concat(await takeSnapshot((await grown(create, batches, 1)).stateMachine))
      const target = await grown(create, first, 1)
      await target.stateMachine.load?.(inPieces(bytes, 64), idAfter(batches))
      await assertSameState(target, await grown(create, batches, 1))
    },
  },
  {
    name: 'a snapshot excludes batches that are applied while it is taken',
    needsSnapshots: true,
    async run(create, batches) {
      for (let at = 1; at < batches.length; at += 1) {
        const first = batches.slice(0, at)
        const taken = await takeSnapshot((await grown(create, first, 1)).stateMachine, batches.slice(at))
        const target = await create()
        await target.stateMachine.load?.(inPieces(Buffer.concat(taken), 64), idAfter(first))
        const message = `a snapshot after ${at} batches has later ones; capture the state before the first \`yield\` or \`await\``
        await assertSameState(target, await grown(create, first, 1), message)
      }
    },
  },
  {
    name: 'the same state gives the same bytes',
    needsSnapshots: true,
    async run(create, batches) {
      const one = Buffer.concat(await takeSnapshot((await grown(create, batches, 1)).stateMachine))
      const other = Buffer.concat(await takeSnapshot((await restored(create, batches)).stateMachine))
      assert.ok(one.equals(other))
    },
  },
]

/**
 * Registers one test for each rule of `StateMachine`, and for snapshots if it supports them.
 *
 * A fold fails them if it depends on the clock, randomness, leadership or the grouping of batches.
 */
export async function stateMachineConformance({
  test,
  create,
  proposals,
}: StateMachineConformanceOptions): Promise<void> {
  const { stateMachine } = await create()
  const makesSnapshots = stateMachine.snapshot !== undefined || stateMachine.load !== undefined
  for (const scenario of scenarios) {
    if (scenario.needsSnapshots && !makesSnapshots) continue
    const name = stateMachine.awaitsApply === true ? (scenario.nameIfAwaited ?? scenario.name) : scenario.name
    test(name, () => scenario.run(create, logOf(proposals)))
  }
}
