import assert from 'node:assert/strict'
import { type Batch, BatchAttribute, nextOffset, type RaftLog } from '@quorate/base'

/** Options of {@link raftLogConformance}. */
export interface RaftLogConformanceOptions {
  /** Registers a test with the runner. It fails if the function rejects. */
  readonly test: (name: string, run: () => Promise<void>) => unknown
  /** Creates empty storage, once per scenario. @returns a function that opens the log on it, and is called again after `close` */
  readonly create: () => OpenRaftLog | Promise<OpenRaftLog>
}

/** Opens a log on the same storage each time. */
export type OpenRaftLog = () => RaftLog | Promise<RaftLog>

/** `check` compares the log with what is expected, both now and after it was reopened. */
type Scenario = (log: RaftLog, check: (expected: Expected) => Promise<RaftLog>) => Promise<unknown>

interface Expected {
  readonly batches: readonly Batch[]
  /** Of a log without batches. @default 0 */
  readonly offset?: number
  readonly hardState?: RaftLog['hardState']
}

function batch(baseOffset: number, epoch: number, fields: Partial<Batch> = {}): Batch {
  const payload = new TextEncoder().encode(`${baseOffset} of ${epoch}`.padEnd(10))
  return {
    baseOffset,
    count: 1,
    epoch,
    attributes: 0,
    timestampMs: 1_700_000_000_000 + baseOffset,
    payload,
    ...fields,
  }
}

/** Offsets 0 to 6, in two epochs. */
const five = [batch(0, 1), batch(1, 1, { count: 3 }), batch(4, 3), batch(5, 3), batch(6, 3)]
const voted = { epoch: 4, vote: { id: 2, directoryId: 'disk' }, quorumId: 'quorum', highWatermark: 4 }

const scenarios: Readonly<Record<string, Scenario>> = {
  'a new log is empty, and has no hard state': (_, check) => check({ batches: [] }),

  async 'a write stores every field of its batches'(log, check) {
    const batches = [
      batch(0, 0, { attributes: BatchAttribute.control }),
      batch(1, 2 ** 31 - 1, { count: 1000, timestampMs: 0, payload: new Uint8Array() }),
      batch(1001, 2 ** 31 - 1, { payload: Uint8Array.from({ length: 1_048_576 }, (_, i) => i % 251) }),
    ]
    await log.write({ batches })
    await check({ batches })
  },

  async 'a hard state replaces the previous one, and other writes keep it'(first, check) {
    await first.write({ hardState: voted })
    await first.write({ batches: five })
    const log = await check({ batches: five, hardState: voted })
    await log.write({ hardState: { epoch: 5 } })
    await check({ batches: five, hardState: { epoch: 5 } })
  },

  async 'a read begins with the batch that holds its offset'(log) {
    await log.write({ batches: five })
    for (const from of [1, 2, 3])
      assert.deepEqual(plain(await log.read(from, { maxBytes: 1 })), plain(five.slice(1, 2)))
    assert.deepEqual(plain(await log.read(7)), [])
    await assert.rejects(async () => log.read(8))
  },

  async 'a read stays within maxBytes, but returns at least one batch'(log) {
    await log.write({ batches: five })
    for (const maxBytes of [1, 10, 19, 20, 45]) {
      const batches = await log.read(0, { maxBytes })
      assert.ok(batches.length >= 1 && batches.length <= Math.max(1, maxBytes / 10), `maxBytes ${maxBytes}`)
      assert.deepEqual(plain(batches), plain(five.slice(0, batches.length)))
    }
  },

  async 'one write truncates, then appends, and replaces the hard state'(log, check) {
    await log.write({ batches: five })
    await log.write({ truncateTo: 4, batches: [batch(4, 2)], hardState: voted })
    await check({ batches: [...five.slice(0, 2), batch(4, 2)], hardState: voted })
  },

  async 'a truncation removes the epochs that lose all their batches'(first, check) {
    await first.write({ batches: five })
    await first.write({ truncateTo: 7 })
    await first.write({ truncateTo: 4 })
    const log = await check({ batches: five.slice(0, 2) })
    await log.write({ truncateTo: 0 })
    await check({ batches: [] })
  },

  async 'concurrent writes take effect in call order'(log, check) {
    await Promise.all([
      ...five.map((each) => log.write({ batches: [each] })),
      log.write({ hardState: { epoch: 3 } }),
      log.write({ truncateTo: 5, batches: [batch(5, 4)] }),
      log.write({ batches: [batch(6, 4)], hardState: voted }),
    ])
    await check({ batches: [...five.slice(0, 3), batch(5, 4), batch(6, 4)], hardState: voted })
  },

  async 'the caller may reuse its payloads when `write` returns'(log, check) {
    const reused = batch(0, 1)
    const writing = log.write({ batches: [reused] })
    reused.payload.fill(0)
    await writing
    await check({ batches: [batch(0, 1)] })
  },

  async 'an invalid write is rejected whole'(first, check) {
    await first.write({ batches: five })
    let log = first
    const invalid = [
      { batches: [batch(8, 3)] },
      { batches: [batch(6, 3)] },
      { truncateTo: 8 },
      { truncateTo: 2 },
      { truncateTo: 4, batches: [batch(4, 3), batch(6, 3)] },
    ]
    for (const write of invalid) {
      const current = log
      await assert.rejects(async () => current.write({ ...write, hardState: voted }))
      log = await check({ batches: five })
    }
  },

  async '`deleteBefore` keeps the batch that holds its offset, and returns the new start'(log, check) {
    await log.write({ batches: five })
    for (const offset of [2, 5]) assert.ok((await log.deleteBefore(offset)) <= (offset === 2 ? 1 : 5))
    const start = await log.deleteBefore(0)
    assert.equal(log.startOffset, start)
    if (start > 0) await assert.rejects(async () => log.read(start - 1))
    await assert.rejects(async () => log.deleteBefore(8))
    await check({ batches: five.filter(({ baseOffset }) => baseOffset >= start) })
  },

  async '`deleteBefore` the end empties the log, which continues there'(first, check) {
    await first.write({ batches: five, hardState: voted })
    assert.equal(await first.deleteBefore(7), 7)
    const log = await check({ batches: [], offset: 7, hardState: voted })
    await log.write({ batches: [batch(7, 3)] })
    await check({ batches: [batch(7, 3)], hardState: voted })
  },

  async '`reset` continues at a later offset, and keeps the hard state'(first, check) {
    const offset = 2 ** 40
    await first.write({ batches: five, hardState: voted })
    await assert.rejects(async () => first.reset(6, 4))
    await first.reset(offset, 4)
    await assert.rejects(async () => first.read(6))
    const log = await check({ batches: [], offset, hardState: voted })
    await log.write({ batches: [batch(offset, 4)] })
    await check({ batches: [batch(offset, 4)], hardState: voted })
  },

  async '`reset` and `deleteBefore` are ordered with the writes around them'(log, check) {
    await Promise.all([
      log.write({ batches: five }),
      log.deleteBefore(7),
      log.reset(20, 5),
      log.write({ batches: [batch(20, 5)] }),
    ])
    await check({ batches: [batch(20, 5)] })
  },
}

/**
 * Registers the scenarios that a {@link RaftLog} must pass. They use only its members, and accept any error for a refusal. They
 * cannot tell whether a write was synced.
 *
 *     raftLogConformance({ test, create: () => { const file = newFile(); return () => new SqliteLog(file) } })
 */
export function raftLogConformance({ test, create }: RaftLogConformanceOptions): void {
  for (const [name, scenario] of Object.entries(scenarios)) {
    test(name, async () => {
      const open = await create()
      let log = await open()
      try {
        await scenario(log, async (expected) => {
          await assertHolds(log, expected)
          await log.close()
          log = await open()
          await assertHolds(log, expected)
          return log
        })
      } finally {
        await log.close()
      }
    })
  }
  test('`close` waits for the writes in flight, refuses later ones, and is idempotent', async () => {
    const open = await create()
    const log = await open()
    await Promise.all([log.write({ batches: five }), log.close()])
    await log.close()
    await assert.rejects(async () => log.write({ hardState: voted }))
    const reopened = await open()
    try {
      await assertHolds(reopened, { batches: five })
    } finally {
      await reopened.close()
    }
  })
}

async function assertHolds(log: RaftLog, { batches, offset = 0, hardState }: Expected): Promise<void> {
  const last = batches.at(-1)
  const [start, end] = [batches[0]?.baseOffset ?? offset, last === undefined ? offset : nextOffset(last)]
  assert.deepEqual([log.startOffset, log.endOffset], [start, end], 'startOffset and endOffset')
  const firsts = batches.filter(({ epoch }, i) => epoch !== batches[i - 1]?.epoch)
  assert.deepEqual(
    log.epochs.map(({ epoch, startOffset }) => [epoch, startOffset]),
    firsts.map(({ epoch, baseOffset }) => [epoch, baseOffset]),
  )
  assert.deepEqual(plainState(log.hardState), plainState(hardState))
  const found: Batch[] = []
  for (let from = start; from < end; from = nextOffset(found.at(-1) as Batch)) {
    const read = await log.read(from)
    assert.ok(read[0]?.baseOffset === from, `a read at ${from} must return the batch there`)
    found.push(...read)
  }
  assert.deepEqual(plain(found), plain(batches))
}

/** A log may return Buffers, and objects of its own classes. */
function plain(batches: readonly Batch[]): unknown[] {
  return batches.map(({ baseOffset, count, epoch, attributes, timestampMs, payload }) => ({
    fields: { baseOffset, count, epoch, attributes, timestampMs },
    payload: Uint8Array.from(payload),
  }))
}

function plainState(state: RaftLog['hardState']): unknown {
  return (
    state && [state.epoch, state.vote?.id, state.vote?.directoryId, state.quorumId, state.highWatermark ?? 0]
  )
}
