import assert from 'node:assert/strict'
import { sleep, systemClock } from '@quorate/base'
import type { ShardStorage } from '../storage.ts'
import { concurrency, rollback } from './concurrency.ts'
import { growth } from './growth.ts'
import { digestOf, filled, one, other, type Scenarios, Subject, versionOf } from './subject.ts'

/** Options of {@link storageConformance}. */
export interface StorageConformanceOptions<Change = unknown, Query = unknown> {
  /** Registers a test with the runner. It fails if the function rejects. */
  readonly test: (name: string, run: () => Promise<void>) => unknown
  /** Returns an empty storage, once for each test. */
  readonly create: () => ShardStorage<Change, unknown, Query> | Promise<ShardStorage<Change, unknown, Query>>
  /**
   * Samples of every kind of change, as the schema outputs them; at least two. The suite applies them in this order, and then repeats them.
   * A snapshot that reads live data shows only if they fill several chunks, and the last ones change what a later chunk holds.
   */
  readonly changes: readonly Change[]
  /** Queries whose results show everything that those changes do. */
  readonly queries: readonly Query[]
  /**
   * A change for which `apply` throws when it follows the samples, as when it breaks a constraint.
   *
   * @default the suite does not check that an error leaves the replica unchanged
   */
  readonly failing?: Change
  /** The revision of the changes. @default 1 */
  readonly revision?: number
}

/** Keeps a long list of samples from taking one installation each. */
const maxCuts = 16

const scenarios: Scenarios = {
  async 'the queries show the changes'(subject) {
    const empty = await subject.state(await subject.open(one))
    assert.notDeepEqual((await filled(subject, one)).state.answers, empty.answers)
  },
  async 'open creates what list returns, also before the first change'(subject) {
    const listed = async (): Promise<string[]> =>
      (await subject.storage.list()).filter((key) => key === one || key === other).toSorted()
    assert.deepEqual(await listed(), [])
    assert.equal((await subject.state(await subject.open(one))).version, undefined)
    assert.deepEqual(await listed(), [one])
    await filled(subject, other)
    await subject.close()
    assert.deepEqual(await listed(), [one, other])
  },
  async 'a replica keeps its data and its version, also a large one and one without changes'(subject) {
    const { state } = await filled(subject, one)
    assert.deepEqual(state.version, digestOf(versionOf(1)))
    assert.deepEqual(await subject.state(await subject.open(one)), state)
    const version = versionOf(2, 1_048_576)
    await subject.apply(await subject.open(one), [], version)
    assert.deepEqual(await subject.state(await subject.open(one)), { ...state, version: digestOf(version) })
  },
  async 'two replicas give the same results, at other times and in other groups'(subject) {
    const first = await subject.open(one)
    const results = await subject.apply(first, subject.changes, versionOf(1))
    // SQL's CURRENT_TIMESTAMP has whole seconds.
    await sleep(systemClock, 1_100)
    const singles: unknown[] = []
    for (const [index, change] of subject.changes.entries()) {
      const version = versionOf(subject.changes.length - index)
      singles.push(...(await subject.apply(await subject.open(other), [change], version)))
    }
    assert.deepEqual(singles, results)
    assert.deepEqual(await subject.state(await subject.open(other)), await subject.state(first))
  },
  async 'remove deletes one replica, and accepts a missing one'(subject) {
    const empty = await subject.state(await subject.open(one))
    const kept = await filled(subject, other)
    assert.deepEqual(await subject.state(await subject.open(one)), empty, 'replicas must not share data')
    await filled(subject, one)
    await subject.close(one)
    for (const key of [one, one]) await subject.storage.remove(key)
    assert.ok(!(await subject.storage.list()).includes(one))
    assert.deepEqual(await subject.state(await subject.open(one)), empty)
    assert.deepEqual(await subject.state(kept.replica), kept.state)
  },
  async 'a snapshot ignores later changes, also beside another snapshot'(subject) {
    const source = await subject.open(one)
    const half = Math.floor(subject.changes.length / 2)
    const taken = []
    for (const [index, changes] of [
      [],
      subject.changes.slice(0, half),
      subject.changes.slice(half),
    ].entries()) {
      await subject.apply(source, changes, versionOf(index))
      taken.push({ state: await subject.state(source), snapshot: await subject.snapshot(source) })
    }
    await (await subject.snapshot(source)).abandon()
    // The newest comes first, so that each installation must also remove data.
    const sink = await subject.open(other)
    for (const { state, snapshot } of taken.toReversed()) {
      assert.deepEqual(digestOf(snapshot.version), state.version)
      await (await subject.stage(sink, snapshot.version!, await snapshot.rest())).commit()
      assert.deepEqual(await subject.state(sink), state)
    }
  },
  async 'a snapshot of an empty replica empties another'(subject) {
    const source = await subject.open(one)
    const { replica } = await filled(subject, other)
    await (await subject.stage(replica, versionOf(2), await (await subject.snapshot(source)).rest())).commit()
    assert.deepEqual(await subject.state(replica), {
      ...(await subject.state(source)),
      version: digestOf(versionOf(2)),
    })
  },
  async 'an installation stores the given version, and the replica then continues like its source'(subject) {
    const source = await filled(subject, one)
    const sink = await subject.open(other)
    await (await subject.stage(sink, versionOf(2), source.chunks)).commit()
    assert.deepEqual(await subject.state(sink), { ...source.state, version: digestOf(versionOf(2)) })
    const again = (replica: typeof sink): Promise<unknown[]> =>
      subject.apply(replica, subject.changes, versionOf(3))
    assert.deepEqual(await again(sink), await again(source.replica))
    assert.deepEqual(await subject.state(await subject.open(other)), await subject.state(source.replica))
  },
  async 'an installation replaces all state, including counters that only later changes show'(subject) {
    const { changes } = subject
    const source = await subject.open(one)
    const sink = await subject.open(other)
    const results = await subject.apply(sink, changes, versionOf(1))
    const state = await subject.state(sink)
    const step = Math.ceil(changes.length / maxCuts)
    // The sink is ahead of each snapshot, so a counter that it keeps is too high. One that it derives from the rows is too low after a deletion.
    for (let cut = 0; cut < changes.length; cut += step) {
      await subject.install(sink, versionOf(2), await (await subject.snapshot(source)).rest())
      assert.deepEqual(await subject.apply(sink, changes.slice(cut), versionOf(1)), results.slice(cut))
      assert.deepEqual(await subject.state(sink), state)
      await subject.apply(source, changes.slice(cut, cut + step), versionOf(cut))
    }
  },
  async 'an abort keeps the data of the replica'(subject) {
    const emptyChunks = await (await subject.snapshot(await subject.open(other))).rest()
    const { replica, state, chunks } = await filled(subject, one)
    for (const written of [[], emptyChunks, chunks]) {
      await (await subject.stage(replica, versionOf(2), written)).abort()
      assert.deepEqual(await subject.state(replica), state)
    }
    assert.deepEqual(await subject.state(await subject.open(one)), state)
  },
  async 'an installation changes nothing before its commit, and leaves nothing after an abort'(subject) {
    const { chunks } = await filled(subject, one)
    const sink = await subject.open(other)
    const empty = await subject.state(sink)
    const emptyChunks = await (await subject.snapshot(sink)).rest()
    const installation = await subject.stage(sink, versionOf(2), chunks)
    assert.deepEqual(await subject.state(sink), empty)
    await subject.apply(sink, [], versionOf(1))
    await installation.abort()
    assert.deepEqual(await subject.state(sink), { ...empty, version: digestOf(versionOf(1)) })
    await (await subject.stage(sink, versionOf(3), emptyChunks)).commit()
    assert.deepEqual(await subject.state(await subject.open(other)), {
      ...empty,
      version: digestOf(versionOf(3)),
    })
  },
}

/**
 * Registers the tests of a storage. They never restart it, so they cannot show that it is durable or atomic in a crash, that `list`
 * reads the disk, or that it discards an installation that a crash has interrupted.
 *
 * @throws TypeError without two changes and a query
 */
export function storageConformance<Change, Query>(options: StorageConformanceOptions<Change, Query>): void {
  const { test, create, changes, queries, failing, revision = 1 } = options
  if (changes.length < 2 || queries.length === 0)
    throw new TypeError('storageConformance: give at least two changes and one query')
  const all = { ...scenarios, ...concurrency, ...growth, ...(failing !== undefined && rollback(failing)) }
  for (const [name, scenario] of Object.entries(all))
    test(name, async () => {
      const subject = new Subject(await create(), changes, queries, revision)
      try {
        await scenario(subject)
      } finally {
        await subject.close()
      }
    })
}
