import assert from 'node:assert/strict'
import type { Follower, Ordering } from '../protocol/ordering.ts'
import { appendAll, Recorder } from './recorder.ts'

/** An empty, isolated log backend, and the nodes that use it. */
export interface OrderingUnderTest {
  /** Opens another node or, with `again`, reopens the first one from its disk. */
  open(again?: boolean): Promise<Ordering>
  /** Called at the end of a scenario, after every node was closed. */
  close(): Promise<void>
}

/** Options of {@link orderingConformance}. */
export interface OrderingConformanceOptions {
  /** Registers a test with the runner. It fails if the function rejects. */
  readonly test: (name: string, run: () => Promise<void>) => unknown
  readonly create: () => Promise<OrderingUnderTest>
  readonly supports: {
    /** More than one node at a time. */
    readonly severalNodes: boolean
    /** What it keeps outlives its nodes. */
    readonly reopening: boolean
    /** `snapshot` makes one. */
    readonly snapshots: boolean
    /** The backend implements `read`. */
    readonly history: boolean
  }
}

/** @param extra - the optional members of the follower that a scenario needs */
type Open = (
  again?: boolean,
  extra?: (recorder: Recorder) => Partial<Follower>,
) => Promise<{ readonly ordering: Ordering; readonly recorder: Recorder }>

interface Scenario {
  readonly name: string
  readonly needs?: keyof OrderingConformanceOptions['supports']
  readonly run: (open: Open) => Promise<void>
}

const scenarios: readonly Scenario[] = [
  {
    name: 'every appended batch is delivered once, in order',
    async run(open) {
      const { ordering, recorder } = await open()
      const texts = Array.from({ length: 50 }, (_, index) => `batch ${index}`)
      await appendAll(ordering, recorder, texts)
      assert.deepEqual(recorder.batches, texts)
    },
  },
  {
    name: 'positions grow',
    async run(open) {
      const { ordering, recorder } = await open()
      await appendAll(ordering, recorder, ['a', 'b', 'c'])
      assert.deepEqual(
        recorder.positions,
        recorder.positions.toSorted((a, b) => a - b),
      )
      assert.equal(new Set(recorder.positions).size, 3)
    },
  },
  {
    name: 'batches may be appended before earlier ones are committed',
    async run(open) {
      const { ordering, recorder } = await open()
      await recorder.until(() => recorder.leads?.isOwn === true)
      for (const text of ['a', 'b', 'c', 'd']) assert.equal(ordering.append(Buffer.from(text)), true)
      await recorder.until(() => recorder.batches.length === 4)
      assert.deepEqual(recorder.batches, ['a', 'b', 'c', 'd'])
    },
  },
  {
    name: 'the caller may reuse its buffer as soon as append returns',
    async run(open) {
      const { ordering, recorder } = await open()
      await recorder.until(() => recorder.leads?.isOwn === true)
      const bytes = Buffer.from('before')
      ordering.append(bytes)
      bytes.fill('x')
      await recorder.until(() => recorder.batches.length > 0)
      assert.deepEqual(recorder.batches, ['before'])
    },
  },
  {
    name: 'after confirm, a node has every batch that was delivered to another node before',
    needs: 'severalNodes',
    async run(open) {
      const one = await open()
      const other = await open()
      const writer = await Promise.race(
        [one, other].map(async (node) => {
          await node.recorder.until(() => node.recorder.leads?.isOwn === true)
          return node
        }),
      )
      await appendAll(writer.ordering, writer.recorder, ['a', 'b', 'c'])
      const reader = writer === one ? other : one
      await confirmed(reader.ordering)
      assert.deepEqual(reader.recorder.batches, ['a', 'b', 'c'])
    },
  },
  {
    name: 'nodes that append at the same time agree on one order',
    needs: 'severalNodes',
    async run(open) {
      const nodes = [await open(), await open()]
      const texts = (name: string): string[] => Array.from({ length: 20 }, (_, index) => `${name}${index}`)
      const writing = nodes.map(async ({ ordering, recorder }, index) => {
        // With a single leader, the other nodes have nothing to append.
        await Promise.race([
          recorder.until(() => recorder.leads?.isOwn === true),
          recorder.until(() => recorder.batches.length >= 20),
        ])
        if (recorder.leads?.isOwn === true) await appendAll(ordering, recorder, texts(String(index)))
      })
      await Promise.all(writing)
      for (const { ordering } of nodes) await confirmed(ordering)
      assert.deepEqual(nodes[0]?.recorder.batches, nodes[1]?.recorder.batches)
      assert.equal(new Set(nodes[0]?.recorder.batches).size, nodes[0]?.recorder.batches.length)
    },
  },
  {
    name: 'a reopened node replays every batch',
    needs: 'reopening',
    async run(open) {
      const first = await open()
      await appendAll(first.ordering, first.recorder, ['a', 'b'])
      await first.ordering.close()
      const { ordering, recorder } = await open(true)
      await appendAll(ordering, recorder, ['c'])
      assert.deepEqual(recorder.batches, ['a', 'b', 'c'])
    },
  },
  {
    name: 'a reopened node receives the snapshot and the batches after it',
    needs: 'snapshots',
    async run(open) {
      const first = await open()
      await appendAll(first.ordering, first.recorder, ['a', 'b'])
      await first.ordering.snapshot()
      await first.recorder.until(() => first.recorder.madeSnapshots === 1)
      await appendAll(first.ordering, first.recorder, ['c'])
      await first.ordering.close()
      const { ordering, recorder } = await open(true)
      await appendAll(ordering, recorder, ['d'])
      assert.equal(recorder.loads, 1)
      assert.equal(recorder.positions.length, 2)
      assert.deepEqual(recorder.batches, ['a', 'b', 'c', 'd'])
    },
  },
  {
    name: 'delivered batches can be read again from any offset',
    needs: 'history',
    async run(open) {
      const { ordering, recorder } = await open()
      await recorder.until(() => recorder.leads?.isOwn === true)
      // Together, so that they may be kept as one.
      for (const text of ['a', 'b', 'c']) ordering.append(Buffer.from(text))
      await recorder.until(() => recorder.batches.length === 3)
      const all = ordering.read?.(0)
      const some = ordering.read?.(recorder.positions[1] ?? 0)
      await appendAll(ordering, recorder, ['d'])
      assert.deepEqual(await textsOf(all), ['a', 'b', 'c'])
      assert.deepEqual(await textsOf(some), ['b', 'c'])
      assert.deepEqual(await textsOf(ordering.read?.(0)), ['a', 'b', 'c', 'd'])
    },
  },
  {
    name: 'with retainsHistory, snapshots delete nothing from retainFrom on',
    needs: 'snapshots',
    async run(open) {
      const { ordering, recorder } = await open(false, (own) => ({ retainFrom: () => own.positions[1] ?? 0 }))
      if (ordering.retainsHistory !== true) return
      // A backend may keep the log of its last few snapshots anyway.
      for (const text of ['a', 'b', 'c', 'd', 'e']) {
        await appendAll(ordering, recorder, [text])
        await ordering.snapshot()
      }
      assert.deepEqual((await textsOf(ordering.read?.(0))).slice(-4), ['b', 'c', 'd', 'e'])
    },
  },
  {
    name: 'purge deletes a batch, the batches before it and the snapshots that do not cover it',
    needs: 'snapshots',
    async run(open) {
      const first = await open()
      const { ordering, recorder } = first
      if (ordering.purge === undefined) return
      await appendAll(ordering, recorder, ['a'])
      await ordering.snapshot()
      await appendAll(ordering, recorder, ['b', 'c'])
      const position = recorder.positions[1]!
      assert.equal(await ordering.purge(position), true)
      assert.deepEqual(
        (await textsOf(ordering.read?.(0))).filter((text) => text !== 'c'),
        [],
      )
      for await (const { next } of ordering.readSnapshots?.() ?? [])
        assert.ok(next > position, 'an earlier snapshot remains')
      await ordering.close()
      const again = await open(true)
      await appendAll(again.ordering, again.recorder, ['d'])
      assert.deepEqual(again.recorder.batches, ['a', 'b', 'c', 'd'])
    },
  },
  {
    name: 'purge returns false, and deletes nothing, if retainFrom needs the batch',
    needs: 'snapshots',
    async run(open) {
      const { ordering, recorder } = await open(false, () => ({ retainFrom: () => 0 }))
      if (ordering.purge === undefined || ordering.retainsHistory !== true) return
      await appendAll(ordering, recorder, ['a', 'b', 'c'])
      assert.equal(await ordering.purge(recorder.positions[1]!), false)
      assert.deepEqual(await textsOf(ordering.read?.(0)), ['a', 'b', 'c'])
    },
  },
  {
    name: 'a follower that resumes a point receives only the batches after it',
    needs: 'reopening',
    async run(open) {
      const first = await open(false, () => ({ resume: async () => undefined }))
      if (first.ordering.resumePoint === undefined) return
      await appendAll(first.ordering, first.recorder, ['a', 'b'])
      const point = first.ordering.resumePoint()
      assert.ok(point !== undefined, 'there is a point after a batch')
      await appendAll(first.ordering, first.recorder, ['c'])
      await first.ordering.close()
      const { ordering, recorder } = await open(true, () => ({
        async resume(isUsable) {
          assert.equal(await isUsable('the point of another backend'), false)
          assert.equal(await isUsable(point), true)
          return point
        },
      }))
      await appendAll(ordering, recorder, ['d'])
      assert.deepEqual(recorder.batches, ['c', 'd'])
    },
  },
  {
    name: 'an error thrown by the follower stops the backend with that error',
    async run(open) {
      const { ordering, recorder } = await open()
      await recorder.until(() => recorder.leads?.isOwn === true)
      const reason = new Error('cannot fold')
      recorder.apply = () => {
        throw reason
      }
      ordering.append(Buffer.from('a'))
      assert.equal(await ordering.failed, reason)
    },
  },
  {
    name: 'a closed node appends nothing and may be closed again',
    async run(open) {
      const { ordering, recorder } = await open()
      await appendAll(ordering, recorder, ['a'])
      await ordering.close()
      assert.equal(ordering.append(Buffer.from('b')), false)
      await assert.rejects(ordering.confirm())
      await ordering.close()
      assert.deepEqual(recorder.batches, ['a'])
    },
  },
]

async function textsOf(read: ReturnType<NonNullable<Ordering['read']>> | undefined): Promise<string[]> {
  const texts: string[] = []
  for await (const batches of read ?? [])
    for (const { bytes } of batches) texts.push(Buffer.from(bytes).toString())
  return texts
}

/** The leader may change; then retry, as a reader would. */
async function confirmed(ordering: Ordering): Promise<void> {
  for (let tries = 0; ; tries++) {
    try {
      return await ordering.confirm()
    } catch (error) {
      if (tries === 100) throw error
    }
  }
}

/** Registers the tests that every {@link Ordering} must pass. */
export function orderingConformance({ test, create, supports }: OrderingConformanceOptions): void {
  for (const { name, needs, run } of scenarios) {
    if (needs !== undefined && !supports[needs]) continue
    test(name, async () => {
      const underTest = await create()
      const opened: Ordering[] = []
      try {
        await run(async (again, extra) => {
          const ordering = await underTest.open(again)
          opened.push(ordering)
          const recorder = new Recorder()
          // Looked up at each call, so that a scenario can replace it.
          await ordering.follow({
            apply: (batches) => recorder.apply(batches),
            leadership: (leadership) => recorder.leadership(leadership),
            snapshot: () => recorder.snapshot(),
            snapshotMade: () => recorder.snapshotMade(),
            load: (contents) => recorder.load(contents),
            ...extra?.(recorder),
          })
          return { ordering, recorder }
        })
      } finally {
        for (const ordering of opened) await ordering.close()
        await underTest.close()
      }
    })
  }
}
