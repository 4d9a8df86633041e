import assert from 'node:assert/strict'
import { type Batch, BatchAttribute, nextOffset, type SnapshotId } from '@quorate/base'
import type { StateMachine } from '../ports.ts'

/** A new, empty state machine, and a way to compare it with another. */
export interface StateMachineUnderTest {
  readonly stateMachine: StateMachine
  /** The state that must be equal on every node, as plain data. */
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
    append(1 + Math.floor(index / half), 0, payload.slice(), count)
  }
  return batches
}

/** A new state machine that has applied `batches`, `size` per call. */
async function grown(create: Make, batches: readonly Batch[], size: number): Promise<StateMachineUnderTest> {
  const grown = await create()
  for (let at = 0; at < batches.length; at += size) grown.stateMachine.apply(batches.slice(at, at + size))
  return grown
}

/** The pieces of a snapshot. Each is copied, because the producer may reuse its buffer. */
async function takeSnapshot(stateMachine: StateMachine): Promise<Uint8Array[]> {
  const pieces: Uint8Array[] = []
  for await (const piece of stateMachine.snapshot?.() ?? []) pieces.push(piece.slice())
  return pieces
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
      assert.notDeepEqual(full.state(), empty.state())
    },
  },
  {
    name: 'the same log gives the same state, however it is split into calls',
    async run(create, batches) {
      const one = await grown(create, batches, 1)
      for (const size of [1, 2, 3, batches.length]) {
        assert.deepEqual((await grown(create, batches, size)).state(), one.state(), `${size} in a call`)
      }
    },
  },
  {
    name: 'apply and leadership are synchronous',
    async run(create, batches) {
      const { stateMachine } = await create()
      assert.equal(stateMachine.apply(batches), undefined)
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
        told.stateMachine.apply([batch])
        told.stateMachine.leadership({ epoch: batch.epoch, leaderId: batch.baseOffset % 2 })
      }
      assert.deepEqual(told.state(), plain.state())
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
        assert.deepEqual(copy.state(), original.state(), `pieces of ${size} bytes`)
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
        copy.stateMachine.apply(batches.slice(at))
        assert.deepEqual(copy.state(), whole.state(), `a snapshot after ${at} batches`)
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
      assert.deepEqual(target.state(), (await grown(create, batches, 1)).state())
    },
  },
  {
    name: 'a snapshot excludes batches that are applied while it is taken',
    needsSnapshots: true,
    async run(create, batches) {
      const first = batches.slice(0, Math.ceil(batches.length / 2))
      const source = await grown(create, first, 1)
      const pieces = source.stateMachine.snapshot?.() ?? []
      source.stateMachine.apply(batches.slice(first.length))
      const taken: Uint8Array[] = []
      for await (const piece of pieces) taken.push(piece.slice())
      const target = await create()
      await target.stateMachine.load?.(inPieces(Buffer.concat(taken), 64), idAfter(first))
      assert.deepEqual(target.state(), (await grown(create, first, 1)).state())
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
    test(scenario.name, () => scenario.run(create, logOf(proposals)))
  }
}
