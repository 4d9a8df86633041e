/** The server calls different replicas at once. A storage may run those calls in turn, so no scenario needs them to overlap. */
import assert from 'node:assert/strict'
import { systemClock } from '@quorate/base'
import { within } from '@quorate/base/internal'
import type { ShardReplica } from '../storage.ts'
import { digestOf, filled, one, other, type Scenarios, versionOf } from './subject.ts'

/** How long a staged installation waits for the other one, which may be waiting for its commit. */
const maxOverlapMs = 500

/** Unlike `Promise.all`, it leaves no call running when the replicas are closed. */
async function together(...calls: readonly Promise<unknown>[]): Promise<void> {
  await Promise.allSettled(calls)
  await Promise.all(calls)
}

export const concurrency: Scenarios = {
  async 'two replicas apply changes at the same time'(subject) {
    const { changes } = subject
    const half = Math.floor(changes.length / 2)
    const behind = await subject.open(one)
    const ahead = await subject.open(other)
    await subject.apply(ahead, changes.slice(0, half), versionOf(1))
    const halfway = await subject.state(ahead)
    await together(
      subject.apply(behind, changes.slice(0, half), versionOf(1)),
      subject.apply(ahead, changes.slice(half), versionOf(2)),
    )
    assert.deepEqual(await subject.state(behind), halfway)
    await subject.apply(behind, changes.slice(half), versionOf(2))
    assert.deepEqual(await subject.state(await subject.open(other)), await subject.state(behind))
  },
  async 'two replicas install different snapshots at the same time'(subject) {
    const blank = await subject.open(other)
    const empty = { state: await subject.state(blank), chunks: await (await subject.snapshot(blank)).rest() }
    const full = await filled(subject, one)
    const swaps = [
      { ...empty, replica: full.replica, version: versionOf(2) },
      { ...full, replica: blank, version: versionOf(3) },
    ]
    const staging = swaps.map(({ replica, version, chunks }) => subject.stage(replica, version, chunks))
    const refused: typeof swaps = []
    await together(
      ...swaps.map(async (swap, index) => {
        const installation = await staging[index]!.catch(() => void refused.push(swap))
        await within(systemClock, maxOverlapMs, Promise.allSettled(staging))
        await installation?.commit()
      }),
    )
    // A storage may refuse a second installation, because the server repeats a copy that has failed.
    for (const { replica, version, chunks } of refused) await subject.install(replica, version, chunks)
    for (const { replica, version, state } of swaps)
      assert.deepEqual(await subject.state(replica), { ...state, version: digestOf(version) })
  },
}

/** The scenario that needs a change for which `apply` throws. */
export function rollback(failing: unknown): Scenarios {
  return {
    async 'an error of apply changes nothing, also in a replica that applies changes meanwhile'(subject) {
      const fill = (replica: ShardReplica, ...more: readonly unknown[]): Promise<unknown[]> =>
        subject.apply(replica, [...subject.changes, ...more], versionOf(1))
      const replica = await subject.open(one)
      const neighbour = await subject.open(other)
      const empty = await subject.state(replica)
      const fail = (): Promise<void> =>
        assert.rejects(fill(replica, failing), 'apply must throw for `failing`')
      await fail()
      assert.deepEqual(await subject.state(replica), empty)
      const filling = fill(neighbour)
      await together(filling, fail())
      assert.deepEqual(await subject.state(replica), empty)
      assert.deepEqual(await fill(replica), await filling)
      assert.deepEqual(await subject.state(await subject.open(one)), await subject.state(neighbour))
    },
  }
}
