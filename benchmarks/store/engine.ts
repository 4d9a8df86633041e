import { command, event, table } from '@quorate/store'
import type { Definition, RecordOf } from '@quorate/store'
import { z } from 'zod'
// What the store runs on is no part of its API.
import { type Engine, engineOf } from '../../packages/store/src/state-machine/engine.ts'
import type { State } from '../../packages/store/src/state-machine/image/state.ts'
import { ByteWriter } from '../../packages/store/src/schema/bytes/byte-writer.ts'
import type { Row } from '../table.ts'
import { processorSeconds } from './processor.ts'

const million = 1_000_000
const batchRecords = 1000

const users = table(1, { id: z.int(), name: z.string() }, { key: 'id' })
const rename = command({ users }, users.fields, (tx, user) => tx.users.set(user))
const numbered = engineOf({ users, rename })

const named = engineOf({ users: table(1, { id: z.string(), name: z.string() }, { key: 'id' }) })

const ids = z.array(z.int())
const partition = {
  topicId: z.string(),
  partitionId: z.int(),
  replicas: ids,
  isr: ids,
  leader: z.int(),
  leaderEpoch: z.int(),
  partitionEpoch: z.int(),
}
const partitions = engineOf({ PartitionRegistered: event(3, partition) })

/** The engine of a store alone, in CPU time that includes garbage collection, against fixed goals. */
export async function* engineRows(runs: number): AsyncIterable<Row> {
  const goal = { peer: 'goal', target: 1 }
  const log = batchesOf(numbered, (i) => ({ type: 'users', set: { id: i, name: `user ${i}` } }))
  const folds = processorSeconds(runs, () => fold(numbered, log))
  const full = fold(numbered, log)
  yield {
    ...goal,
    row: 'fold 1,000,000 keys in order',
    value: million / folds,
    unit: 'records/s',
    peerValue: 800_000,
  }

  const order = shuffled(million)
  const mixed = batchesOf(named, (i) => ({
    type: 'users',
    set: { id: `key ${order[i]}`, name: `user ${i}` },
  }))
  const namedFolds = processorSeconds(runs, () => fold(named, mixed))
  yield {
    row: 'fold 1,000,000 text keys at random',
    value: million / namedFolds,
    unit: 'records/s',
    peer: 'numbers in order',
    peerValue: million / folds,
  }

  const few = fold(numbered, log.slice(0, 1))
  for (const [keys, state] of [
    [batchRecords, few],
    [million, full],
  ] as const) {
    const commands = 50_000
    const seconds = processorSeconds(runs, () => decide(state, keys, commands))
    const row = `one command at ${keys.toLocaleString('en')} keys`
    yield {
      ...goal,
      row,
      value: (seconds / commands) * 1e6,
      unit: 'us',
      peerValue: 8,
      promise: 'at most',
    }
  }

  const pieces = [...numbered.snapshot(full)]
  const made = processorSeconds(runs, () => [...numbered.snapshot(full)])
  yield {
    ...goal,
    row: 'snapshot of 1,000,000 rows',
    value: made,
    unit: 's',
    peerValue: 2,
    promise: 'at most',
  }
  const loaded = processorSeconds(runs, () => {
    const loader = numbered.loader()
    for (const piece of pieces) loader.add(piece)
    loader.finish()
  })
  yield {
    ...goal,
    row: 'load of 1,000,000 rows',
    value: loaded,
    unit: 's',
    peerValue: 2,
    promise: 'at most',
  }

  const data = {
    topicId: Buffer.alloc(16, 0xa5).toString('base64url'),
    partitionId: 1000,
    replicas: [1, 2, 3],
    isr: [1, 2, 3],
    leader: 1,
    leaderEpoch: 300,
    partitionEpoch: 1000,
  }
  const { length } = partitions.encodeRecords([{ type: 'PartitionRegistered', data }])
  yield {
    ...goal,
    row: 'record of a partition',
    value: length,
    unit: 'bytes',
    peerValue: 50,
    promise: 'at most',
  }
}

function batchesOf<D extends Definition>(
  engine: Engine<D>,
  record: (i: number) => RecordOf<D>,
): Uint8Array[] {
  return Array.from({ length: million / batchRecords }, (_, batch) =>
    engine.encodeRecords(Array.from({ length: batchRecords }, (__, i) => record(batch * batchRecords + i))),
  )
}

function fold(engine: Pick<Engine, 'empty' | 'fold'>, log: readonly Uint8Array[]): State {
  return log.reduce((state, records) => engine.fold(state, records, { now: 0 }), engine.empty)
}

/** Commands all over the table, each on what the one before left. */
function decide(start: State, keys: number, commands: number): void {
  const leading = { now: 0, up: () => 0, random: () => 0, memories: new Map() }
  const out = new ByteWriter()
  let state = start
  for (let i = 0; i < commands; i++) {
    out.length = 0
    const input = numbered.encodeInput('rename', { id: (i * 7919) % keys, name: 'new' })
    state = numbered.decide(state, { command: 'rename', input }, leading, out).state
  }
}

/** The numbers up to `count` in an order that is the same in every run. */
function shuffled(count: number): number[] {
  // A prime that does not divide `count` leads past every number once.
  return Array.from({ length: count }, (_, i) => (i * 611_953) % count)
}
