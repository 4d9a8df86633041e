// Virtual time.
import { silentLogger as logger } from '@quorate/base'
import { afterOthers } from '@quorate/base/internal'
import t from 'tap'
import { z } from 'zod'
import { EventIndex } from '../../src/event-index/event-index.ts'
import { command, entity, event, openStore } from '../../src/index.ts'
import { DiskFiles } from '../../src/sorted-files/disk-files.ts'
import { range } from '../support/notes.ts'

const entities = 700
/** An entity that is loaded in the background. */
const long = entities
const coldReadMs = 0.5
const block = (ms: number): unknown => Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, ms)
const tagsOf = ({ id }: { id: number }): string[] => [`id:${id}`]
const Noted = event(1, { id: z.int() }, { tags: tagsOf })
const count = entity({ Noted }, { tags: tagsOf, initial: 0, evolve: { Noted: (sum) => sum + 1 } })
const executed: number[] = []
const definition = {
  Noted,
  count,
  noteAll: command({ Noted }, {}, (tx) => range(entities).forEach((id) => tx.Noted({ id }))),
  get: command({ count }, { id: z.int() }, (tx, { id }) => (executed.push(id), tx.count.get())),
  noteOften: command({ Noted }, { id: z.int() }, (tx, { id }) => range(100).forEach(() => tx.Noted({ id }))),
  nth: command(
    { count },
    { id: z.int(), nth: z.int() },
    (tx, { nth }) => (tx.count.get(), executed.push(nth)),
  ),
  plain: command({}, { id: z.int() }, (_, { id }) => (executed.push(id), 1)),
}
const options = { path: t.testdir(), history: 'permanent', logger } as const
const open = () => openStore(definition, options)
type Opened = Awaited<ReturnType<typeof open>>

const keyed = (store: Opened, id: number) => store.execute.plain({ id }, { idempotencyKey: String(id) })
{
  await using store = await open()
  await store.execute.noteAll({})
  await store.execute.noteOften({ id: long })
  await Promise.all(range(entities).map((id) => keyed(store, id)))
}

const bursts: Record<string, (store: Opened, id: number) => Promise<number>> = {
  commands: (store, id) => store.execute.get({ id }),
  loads: async (store, id) => (await store.load(count, { id })).state,
  'repeated idempotency keys': keyed,
}
for (const [name, call] of Object.entries(bursts))
  t.test(`a burst of ${name} spreads its file reads over turns of the event loop`, async (t) => {
    await using store = await open()
    await call(store, 0)
    executed.length = 0
    const reads = { all: 0, inTurn: 0, most: 0 }
    const read: DiskFiles['read'] = Reflect.get(DiskFiles.prototype, 'read')
    t.capture(DiskFiles.prototype, 'read', function (this: DiskFiles, ...range: Parameters<typeof read>) {
      if (reads.inTurn++ === 0) void afterOthers().then(() => (reads.inTurn = 0))
      reads.all += 1
      reads.most = Math.max(reads.most, reads.inTurn)
      block(coldReadMs)
      read.apply(this, range)
    })
    t.same(new Set(await Promise.all(range(entities).map((id) => call(store, id)))), new Set([1]))
    t.ok(reads.all > 600 && reads.most < 300, `${reads.most} of ${reads.all} reads in one turn`)
    if (name === 'commands') t.same(executed, range(entities))
  })

t.test(
  'a burst that the page cache serves waits for no turn, which may be long on a busy node',
  async (t) => {
    await using store = await open()
    await store.execute.get({ id: 0 })
    executed.length = 0
    const calls = Promise.all(range(entities).map((id) => store.execute.get({ id })))
    await afterOthers()
    t.equal(executed.length, entities)
    await calls
  },
)

t.test('the commands of one entity keep their order, although the first waits for its load', async (t) => {
  await using store = await open()
  await store.execute.get({ id: 0 })
  executed.length = 0
  let reads = 0
  t.intercept(EventIndex.prototype, 'reads', { get: () => (block(10), (reads += 1)) })
  const isOfLong = (nth: number): boolean => nth % 10 === 0
  await Promise.all(range(100).map((nth) => store.execute.nth({ id: isOfLong(nth) ? long : nth, nth })))
  t.same(executed.filter(isOfLong), range(100).filter(isOfLong))
})

t.test('loads that wait for their turn succeed although the store closes', async (t) => {
  const store = await open()
  await store.load(count, { id: 0 })
  let reads = 0
  t.intercept(EventIndex.prototype, 'reads', { get: () => (block(100), (reads += 1)) })
  const loads = Promise.all(range(entities).map((id) => store.load(count, { id })))
  await store.close()
  await t.resolves(loads)
})
