import t from 'tap'
import { type Batch, writeBatch } from '../../../src/protocol/batch-codec.ts'
import { Milestones } from '../../../src/node/watch/milestones.ts'
import { pastChanges } from '../../../src/node/watch/past-changes.ts'
import type { OrderedBatch } from '../../../src/protocol/ordering.ts'
import { ByteWriter } from '../../../src/schema/bytes/byte-writer.ts'
import type { Replica } from '../../../src/node/replica/replica.ts'

/** The batch `id`, after the one before it, whose records are its number. */
function batch(id: number, more: Partial<Batch> = {}): OrderedBatch {
  const out = new ByteWriter()
  const parts = { answered: [], announced: [], records: Buffer.from([id]) }
  writeBatch(out, { id, previous: id - 1, now: 5, continues: false, isContinued: false, ...parts, ...more })
  return { position: id * 10, bytes: Uint8Array.from(out.written()) }
}

async function* inOnes(batches: readonly OrderedBatch[]): AsyncGenerator<readonly OrderedBatch[]> {
  for (const batch of batches) yield [batch]
}

async function read(
  batches: readonly OrderedBatch[],
  last?: number,
): Promise<(readonly [number, ...number[]])[]> {
  const changes: (readonly [number, ...number[]])[] = []
  for await (const { position, records } of pastChanges(inOnes(batches), last))
    changes.push([position, ...records])
  return changes
}

t.test('a change of several batches is one, and one without an end is none', async (t) => {
  const [begun, within, end] = [
    { isContinued: true },
    { isContinued: true, continues: true },
    { continues: true },
  ]
  t.same(await read([batch(1), batch(2, begun), batch(3, within), batch(4, end), batch(5)]), [
    [10, 1],
    [20, 2, 3, 4],
    [50, 5],
  ])
  t.same(await read([batch(1, begun), batch(2, within), batch(3)]), [[30, 3]])
  t.same(await read([batch(3, within), batch(4, end), batch(5)]), [[50, 5]], 'its beginning is gone')
})

t.test('what is read ends where something is missing', async (t) => {
  t.same(await read([batch(1), batch(3)]), [[10, 1]])
  t.same(await read([batch(2)], 1), [[20, 2]])
  t.same(await read([batch(2)], 7), [])
})

t.test('places in a log are found, however long it grows and wherever it begins', async (t) => {
  const log = Array.from({ length: 5_000 }, (_, index) => batch(index + 1))
  let start = 0
  let reads = 0
  const milestones = new Milestones({
    ordering: {
      async *read(position) {
        for (const batch of log.slice(start)) {
          if (batch.position < position) continue
          reads += 1
          yield [batch]
        }
      },
    },
    countRecords: () => 1,
    folded: () => ({ state: { offset: log.length }, last: { id: log.length } }) as never,
  })
  const large = new Uint8Array(1_048_576)
  // The first thousand came before this node was started.
  for (const [offset, { position }] of log.entries()) {
    if (offset < 1_000) continue
    const folded = { state: { offset }, last: { id: offset } }
    milestones.pass([{ position, bytes: large }], { folded, isBetweenChanges: true } as unknown as Replica)
  }
  for (const wanted of [0, 500, 999, 1_000, 1_001, 3_333, 4_999]) {
    const { position = 0, previous, offset = Infinity } = (await milestones.before(wanted)) ?? {}
    t.ok(offset <= wanted && (wanted < 1_000 || wanted - offset < 16), `${wanted} from ${offset}`)
    t.same([position, previous], [(offset + 1) * 10, offset])
  }
  t.ok(reads < 1_100, 'what came before was counted once')
  const underWay = milestones.before(0)
  start = 2_001
  t.match(await milestones.before(0), { offset: 2_001, position: 20_020 }, 'the log was cut')
  await underWay
  start = 5_000
  t.equal(await milestones.before(0), undefined)
})
