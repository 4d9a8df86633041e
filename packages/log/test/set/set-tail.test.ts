import { seededRandom } from '@quorate/base/testing'
import t, { type Test } from 'tap'
import { createLogSet, type LogSet, openLogSet } from '../../src/index.ts'
import { WatchedDatabase } from '../watched-database.ts'

const batchesOf = (length: number, count = 1) =>
  Array.from({ length }, () => ({ payload: Buffer.alloc(2000), count }))

async function open(t: Test) {
  const database = new WatchedDatabase()
  await createLogSet({ database })
  const set = await openLogSet({ database })
  t.teardown(() => set.close())
  for (const name of ['a', 'b']) await set.create(name)
  return { database, set, a: await set.open('a'), b: await set.open('b') }
}

function read(set: LogSet, after = 0, until = set.position): Promise<(readonly [number, string, number])[]> {
  return Array.fromAsync(
    set.tail({ after, until }),
    ({ position, name, batch }) => [position, name, batch.baseOffset] as const,
  )
}

t.test('a short range reads a small part of its segment', async (t) => {
  const { database, set, a, b } = await open(t)
  for (let write = 0; write < 500; write++)
    await set.append([a, b].map((log) => ({ log, batches: batchesOf(1) })))
  for (const after of [0, 490, 980]) {
    database.reads = 0
    t.equal((await read(set, after, after + 20)).length, 20)
    t.ok(database.reads < 70, `${database.reads} of 1,000 chunks after ${after}`)
  }

  database.reads = 0
  const live = set.tail({ after: set.position })[Symbol.asyncIterator]()
  for (const log of [a, b]) {
    await log.append(batchesOf(1))
    t.match(await live.next(), { value: { position: set.position } })
  }
  t.ok(database.reads < 40, `${database.reads} chunks for the first appends that a tail sees`)
})

t.test('every range equals that part of the whole, after truncations, replacements and moves', async (t) => {
  const random = seededRandom(3)
  const below = (limit: number) => Math.floor(random() * limit)
  const { set, a, b } = await open(t)
  for (let round = 0; round < 4; round++) {
    for (let write = 0; write < 40; write++)
      await (random() < 0.5
        ? a.append(batchesOf(1 + below(4)))
        : b.append(batchesOf(1 + below(9), 1 + below(5))))
    await a.truncate(a.endOffset - below(9))
    await a.replace(await a.read(a.endOffset - 15, { maxBytes: 5000 }))
    await b.setStartOffset(b.startOffset + below(40))
    if (round % 2 === 1) await a.compact({ everything: true })
    const all = await read(set)
    for (let range = 0; range < 25; range++) {
      const after = below(set.position)
      const until = Math.min(set.position, after + below(100))
      const expected = all.filter(([position]) => position > after && position <= until)
      t.equal((await read(set, after, until)).join(' '), expected.join(' '))
    }
  }
})

t.test('a tail continues when space reclamation moves the chunk that it is reading', async (t) => {
  const { database, set, a, b } = await open(t)
  await b.append(batchesOf(100))
  await a.append(batchesOf(2))
  await b.close()
  await set.delete('b')
  const held = database.holdNextRead()
  const reading = read(set)
  const release = await held
  await set.compact()
  release()
  t.strictSame(await reading, [
    [101, 'a', 0],
    [102, 'a', 1],
  ])
})

t.test('a tail reports a chunk that is missing although nothing has moved it', async (t) => {
  const { database, set, a } = await open(t)
  await a.append(batchesOf(2))
  await database.change(await database.chunkKey(2), () => undefined)
  await t.rejects(read(set), { code: 'LOG_CORRUPT' })
})
