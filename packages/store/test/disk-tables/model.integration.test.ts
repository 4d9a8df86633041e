import assert from 'node:assert/strict'
import { setImmediate } from 'node:timers/promises'
import { silentLogger, systemClock } from '@quorate/base'
import { type SeededRandom, seededRandom } from '@quorate/base/testing'
import t from 'tap'
import { z } from 'zod'
import { TableDirectory } from '../../src/disk-tables/table-directory.ts'
import { directoryPlace } from '../../src/event-index/directory-place.ts'
import { command, refuse, table, value } from '../../src/index.ts'
import { ByteWriter } from '../../src/schema/bytes/byte-writer.ts'
import type { Any } from '../../src/schema/definition/any.ts'
import { splitRecords } from '../../src/schema/record.ts'
import { engineOf } from '../../src/state-machine/engine.ts'

const texts = ['', 'a', 'a\0', 'a\0b', 'a\x01', 'ab', 'b', '\x7f', 'é', '\u07ff', '\u0800', '\uffff', '😀']
const numbers = [-1e300, -2.5, -1, 0, 1e-300, 1, 2, 255, 256, 2 ** 53]
const bigints = [
  -(10n ** 400n),
  -(10n ** 399n),
  -(2n ** 60n) - 1n,
  -(2n ** 60n),
  3n,
  2n ** 60n - 1n,
  2n ** 60n,
  2n ** 60n + 1n,
  10n ** 400n,
]
const indexes = ['size', ['group', 'size'], ['at', 'flag'], 'code'] as const

function engineWith(storage: 'memory' | 'disk'): Any {
  const fields = {
    group: z.string(),
    id: z.union([z.string(), z.number()]),
    size: z.bigint().nullable(),
    at: z.date().optional(),
    flag: z.boolean(),
    code: z.int().optional(),
    text: z.string(),
  }
  const rows = table(1, fields, {
    key: ['group', 'id'],
    index: indexes.slice(0, 3),
    unique: ['code'],
    covering: ['size', 'code'],
    storage,
  })
  const queue = table(2, { id: z.int() }, { key: 'id', storage })
  const count = value(3, z.int(), 0)
  const input = { set: z.array(z.object(fields)), remove: z.array(z.object(fields)), isRefused: z.boolean() }
  const write = command({ rows, count }, input, (tx, { set, remove, isRefused }) => {
    for (const row of set) tx.rows.set(row)
    for (const { group, id } of remove) tx.rows.delete([group, id])
    tx.count.set(tx.rows.size)
    return isRefused ? refuse('no') : undefined
  })
  const shift = command(
    { queue },
    { add: z.array(z.int()), from: z.int(), to: z.int(), take: z.int(), isLast: z.boolean() },
    (tx, input) => {
      for (const id of input.add) tx.queue.set({ id })
      for (const { id } of tx.queue.range({ from: input.from, to: input.to })) tx.queue.delete(id)
      for (let left = input.take; left > 0 && tx.queue.size > 0; left--)
        tx.queue.delete((input.isLast ? tx.queue.last() : tx.queue.first())!.id)
    },
  )
  return engineOf({ rows, queue, count, write, shift })
}

const [inMemory, onDisk] = [engineWith('memory'), engineWith('disk')]

function rowOf(random: SeededRandom) {
  return {
    group: random.pick(texts),
    id: random.pick<string | number>([...texts, ...numbers]),
    size: random.pick([null, ...bigints]),
    at: random.pick([undefined, new Date(-1), new Date(5)]),
    flag: random.chance(0.5),
    code: random.pick([undefined, random.upTo(1_000)]),
    text: 'x'.repeat(random.pick([0, 10, 300])),
  }
}

function callOf(random: SeededRandom): [string, object] {
  const some = (most: number) => Array.from({ length: random.upTo(most) }, () => rowOf(random))
  if (random.chance(0.7)) return ['write', { set: some(6), remove: some(6), isRefused: random.chance(0.1) }]
  const add = Array.from({ length: random.upTo(120) }, () => random.upTo(2_000))
  const from = random.upTo(2_000)
  const to = from + random.pick([0, 0, 600])
  return ['shift', { add, from, to, take: random.pick([0, random.upTo(110)]), isLast: random.chance(0.3) }]
}

/** @returns the next state, and the records or the error's message */
function decide(engine: Any, state: Any, [name, input]: [string, object]): [Any, string] {
  const [out, leading] = [new ByteWriter(), { now: 0, up: () => 0, random: () => 0, memories: new Map() }]
  try {
    const next = engine.decide(
      state,
      { command: name, input: engine.encodeInput(name, input) },
      leading,
      out,
    ).state
    return [next, Buffer.from(out.written()).toString('hex')]
  } catch (error) {
    assert.equal((error as Any).code, 'STORE_UNIQUE_VIOLATION', (error as Any).stack)
    return [state, (error as Error).message]
  }
}

function queriesOf(random: SeededRandom): ((image: Any) => unknown)[] {
  const [a, b] = [rowOf(random), rowOf(random)]
  const maybe = <T>(given: T) => (random.chance(0.5) ? given : undefined)
  const bounds = (valuesOf: (row: Any) => unknown[]) => {
    const bound = (row: Any) => maybe(valuesOf(row).slice(0, 1 + random.upTo(4)))
    return {
      from: bound(a),
      to: bound(b),
      after: bound(rowOf(random)),
      reverse: maybe(true),
      limit: maybe(5),
    }
  }
  const index = random.pick(indexes)
  const indexed = (row: Any) => [...[index].flat().map((name) => row[name] ?? null), row.group, row.id]
  const [byKey, byIndex] = [bounds((row) => [row.group, row.id]), bounds(indexed)]
  const prefix = indexed(a).slice(0, 1 + random.upTo(3))
  const filter = Object.fromEntries(Object.entries(a).filter(() => random.chance(0.3)))
  const after = random.upTo(2_000)
  return [
    ({ rows, queue, count }) => [rows.size, queue.size, count, rows.get([a.group, a.id])],
    ({ rows }) => [rows.first(), rows.last(), rows.by(index).first(), rows.by(index).last()],
    ({ rows }) => [[...rows.range(byKey)], [...rows.by(index).range(byIndex)]],
    ({ rows }) => [
      [...rows.prefix(a.group)],
      [...rows.prefix([a.group])],
      [...rows.prefix([a.group], b.group)],
    ],
    ({ rows }) => [[...rows.by(index).prefix(prefix)], [...rows.where(filter)]],
    ({ queue }) => [
      queue.first(),
      queue.last(),
      [...queue.range({ after, limit: byKey.limit, reverse: byKey.reverse })],
    ],
  ]
}

type Pair = readonly [memory: Any, disk: Any]

function assertEqual([memory, disk]: Pair, random: SeededRandom): void {
  for (const query of queriesOf(random))
    assert.deepEqual(query(onDisk.imageOf(disk)), query(inMemory.imageOf(memory)), String(query))
  assert.equal(disk.hash, memory.hash)
}

function assertSameChanges(older: Pair, newer: Pair): void {
  const [expected, found] = [inMemory, onDisk].map((engine, i) => engine.changes(older[i], newer[i]))
  for (const name of ['rows', 'queue']) assert.deepEqual([...found[name]], [...expected[name]])
}

function* piecesOfOneRecord(snapshot: Buffer): Generator<Uint8Array> {
  for (let at = 0; at < snapshot.length; at += 4 + snapshot.readUInt32BE(at)) {
    let rest: Uint8Array = snapshot.subarray(at + 4, at + 4 + snapshot.readUInt32BE(at))
    do {
      const [record, others] = splitRecords(rest, Number(rest.length > 0))
      yield Buffer.concat([Uint8Array.of(0, 0, record.length >> 8, record.length), record])
      rest = others
    } while (rest.length > 0)
  }
}

async function run(seed: number, path: string): Promise<number> {
  const random = seededRandom(seed)
  const open = async () => {
    const place = directoryPlace(path).tables
    const directory = new TableDirectory({
      place,
      cacheBytes: 20_000,
      clock: systemClock,
      random,
      logger: silentLogger,
    })
    await directory.open()
    return directory
  }
  let directory = await open()
  let disk = directory.create('store', onDisk, assert.ifError)
  /** The committed state, and then those that a leader has derived from it. */
  let line: Pair[] = [[inMemory.empty, disk.empty]]
  const held: Pair[] = [[inMemory.empty, onDisk.empty]]
  let commits = 0
  const commit = () => (
    commits++,
    disk.stack.commit(disk.mapsIn(line[0]![1].images), disk.checkpointOf(line[0]![1], {}))
  )
  for (let step = 0; step < 300; step++) {
    const call = callOf(random)
    const [[memory, expected], [next, found]] = [
      decide(inMemory, line.at(-1)![0], call),
      decide(onDisk, line.at(-1)![1], call),
    ]
    assert.equal(found, expected)
    line.push([memory, next])
    if (random.chance(0.05)) line = line.slice(0, 1)
    else if (random.chance(0.4)) line = line.slice(random.upTo(line.length))
    if (disk.stack.writing === undefined && random.chance(0.4)) void commit()
    if (random.chance(0.4)) await disk.stack.writing
    if (random.chance(0.1)) held.push(random.pick(line))
    for (const pair of [random.pick(line), random.pick(held)]) assertEqual(pair, random)
    if (random.chance(0.3)) assertSameChanges(random.pick([...held, ...line]), random.pick(line))
    if (random.chance(0.02)) await disk.stack.compact()
    if (random.chance(0.03)) {
      await disk.discard()
      disk = directory.create('store', onDisk, assert.ifError)
      const loader = onDisk.loader({ empty: disk.empty })
      const bytes = Buffer.concat([...inMemory.snapshot(line[0]![0])])
      // A piece for each record, so that commits and reads fall anywhere in the load.
      for (const piece of piecesOfOneRecord(bytes)) {
        loader.add(piece)
        if (random.chance(0.1)) await disk.spill(loader.images)
        if (random.chance(0.005)) for (const image of loader.images.slice(0, 2)) image.first()
      }
      line = [[line[0]![0], loader.finish()]]
    }
    if (random.chance(0.03)) {
      await disk.stack.writing
      await commit()
      await directory.close()
      directory = await open()
      const stored = (await directory.stored('store', onDisk, assert.ifError))!
      const loader = onDisk.loader()
      for (const piece of stored.disk.stack.pieces()) loader.add(piece)
      disk = stored.disk
      line = [[line[0]![0], disk.attach(loader.finish(), stored.header.tables)]]
      assert.deepEqual(
        Buffer.concat([...onDisk.snapshot(line[0]![1])]),
        Buffer.concat([...inMemory.snapshot(line[0]![0])]),
      )
    }
    await setImmediate()
  }
  await directory.close()
  return commits
}

const seeds = Number(process.env['SEEDS'] ?? 3)

for (let seed = 1; seed <= seeds; seed++)
  t.test(
    `a table on disk equals one on the heap under writes, refusals, deletions, held images, merges, bulk loads and restarts: seed ${seed}`,
    async (t) => {
      t.ok((await run(seed, t.testdir())) > 40)
    },
  )
