// Virtual time.
import { silentLogger, systemClock } from '@quorate/base'
import { manualClock } from '@quorate/base/testing'
import { openMemoryLog } from '@quorate/log/memory'
import t from 'tap'
import { z } from 'zod'
import { type Change, type ChangeReader, command, openStore, table } from '../../../src/index.ts'
import { localOrdering } from '../../../src/backends/local/local-ordering.ts'
import { collect } from '../metrics/collect.ts'

const rows = table(1, { key: z.string() }, { key: 'key' })
const add = command({ rows }, rows.fields, (tx, row) => tx.rows.set(row))
const definition = { rows, add }
type Step = Change<typeof definition>
type Reader = ChangeReader<typeof definition>

const open = async (options = {}) =>
  openStore(definition, { log: localOrdering({ log: await openMemoryLog() }), ...options })

const keysOf = ({ rows }: Step): string => [...rows.rows].map(({ key }) => key).join('')

t.test('each change goes to the readers in their order, the next when the one before is done', async (t) => {
  await using store = await open()
  const seen: string[] = []
  const reader = (name: string): Reader => ({
    name,
    read: async (change) => {
      seen.push(`${name} begins ${change.offset}`)
      await new Promise(setImmediate)
      seen.push(`${name} ends ${change.offset}`)
    },
  })
  await using following = store.follow([reader('a'), reader('b')])
  await following.reached(0)
  await store.execute.add({ key: 'x' })
  await following.reached(1)
  t.same(
    seen,
    [0, 1].flatMap((offset) =>
      ['a', 'b'].flatMap((name) => [`${name} begins ${offset}`, `${name} ends ${offset}`]),
    ),
  )
})

t.test('a failed reader gets everything again, merged, and delays no other', async (t) => {
  const clock = manualClock()
  const { metrics, totals } = collect()
  const errors: object[] = []
  const logger = { ...silentLogger, error: (fields: object) => errors.push(fields) }
  await using store = await open({ clock, metrics, logger, random: () => 0 })
  const steps: string[] = []
  const others: string[] = []
  let isBroken = false
  await using following = store.follow([
    {
      name: 'routes',
      read: (change) => {
        if (isBroken) throw new Error('no route')
        steps.push(`${keysOf(change)} ${change.records?.length} ${change.reset}`)
      },
    },
    { name: 'audit', read: (change) => void others.push(keysOf(change)) },
  ])
  await following.reached(0)
  isBroken = true
  for (const key of ['a', 'b', 'c']) {
    await store.execute.add({ key })
    await clock.advance(0)
  }
  t.same(others, ['', 'a', 'b', 'c'])
  t.match(
    errors,
    [{ reader: 'routes', offset: 1, err: { message: 'no route' } }],
    'once: it is left alone then',
  )
  await clock.advance(100)
  t.equal(errors.length, 2)
  isBroken = false
  await clock.advance(200)
  await following.reached(3)
  t.same(steps, [' undefined true', 'abc 3 false'])
  t.equal(totals.store_reader_failures, 2)
  t.same(others, ['', 'a', 'b', 'c'], 'nobody else hears of it again')
  await store.execute.add({ key: 'd' })
  await following.reached(4)
  t.equal(steps.at(-1), 'd 1 false')
})

t.test('a slow reader gets merged steps, and those before it all of them', async (t) => {
  await using store = await open()
  const [fast, slow, behind]: [string[], string[], string[]] = [[], [], []]
  const turn = { go: (): void => undefined }
  await using following = store.follow([
    { name: 'fast', read: (change) => void fast.push(keysOf(change)) },
    {
      name: 'slow',
      read: async (change) => {
        slow.push(keysOf(change))
        if (change.offset === 1) await new Promise<void>((resolve) => (turn.go = resolve))
      },
    },
    { name: 'behind', read: (change) => void behind.push(keysOf(change)) },
  ])
  await following.reached(0)
  for (const key of ['a', 'b', 'c']) {
    await store.execute.add({ key })
    await new Promise(setImmediate)
  }
  t.same([fast, slow, behind], [['', 'a', 'b', 'c'], ['', 'a'], ['']])
  turn.go()
  await following.reached(3)
  t.same(
    [slow, behind],
    [
      ['', 'a', 'bc'],
      ['', 'a', 'bc'],
    ],
  )
})

t.test('closing or aborting signals the running reader and waits for it', async (t) => {
  const errors: object[] = []
  await using store = await open({
    logger: { ...silentLogger, error: (fields: object) => errors.push(fields) },
  })
  for (const end of ['close', 'abort'] as const) {
    const stop = new AbortController()
    const order: string[] = []
    const begun = Promise.withResolvers<void>()
    const following = store.follow(
      [
        {
          name: 'a',
          read: async (_, { signal }) => {
            begun.resolve()
            await new Promise((resolve) => signal.addEventListener('abort', resolve))
            await new Promise(setImmediate)
            order.push('read')
            throw new Error('whoever is told to stop may say so')
          },
        },
        { name: 'b', read: () => void order.push('never') },
      ],
      { signal: stop.signal },
    )
    await begun.promise
    const waiting = t.rejects(following.reached(9), { code: 'STORE_CLOSED' })
    if (end === 'abort') stop.abort()
    await following.close()
    order.push('closed')
    await waiting
    await store.execute.add({ key: end })
    t.same(order, ['read', 'closed'])
  }
  t.same(errors, [], 'to stop is no failure')
})

t.test('a reader that never settles is named in the log, and blocks only those after it', async (t) => {
  const clock = manualClock()
  const warnings: object[] = []
  const logger = { ...silentLogger, warn: (fields: object) => warnings.push(fields) }
  const store = await open({ clock, logger })
  const seen: string[] = []
  store.follow([
    { name: 'first', read: ({ offset }) => void seen.push(`first ${offset}`) },
    { name: 'stuck', read: () => new Promise(() => undefined) },
    { name: 'last', read: () => void seen.push('last') },
  ])
  const other = store.follow([{ name: 'stuck', read: () => undefined }])
  await store.execute.add({ key: 'a' })
  await clock.advance(10_000)
  t.same(seen, ['first 0', 'first 1'])
  t.match(warnings, [{ reader: 'stuck', offset: 0 }])
  await other.reached(1)
  await store.close()
})

t.test('a reader may close the store, and the others are given the last image', async (t) => {
  const store = await open({ clock: systemClock })
  await store.execute.add({ key: 'a' })
  const seen: string[] = []
  const following = store.follow([
    { name: 'closes', read: () => store.close() },
    { name: 'last', read: (change) => void seen.push(keysOf(change)) },
  ])
  await following.reached(1)
  t.same(seen, ['a'])
  await following.close()
  await t.rejects(following.reached(2), { code: 'STORE_CLOSED' })
})

t.test('readers are known by their names, and are the caller’s again at once', async (t) => {
  await using store = await open()
  const read = (): void => undefined
  t.throws(
    () =>
      store.follow([
        { name: 'a', read },
        { name: 'a', read },
      ]),
    /two readers are called 'a'/,
  )
  for (const wrong of [{ name: 'a' }, { read }, { name: 1, read }, null])
    t.throws(() => store.follow([wrong as never]), TypeError)
  const seen: string[] = []
  const reader = {
    name: 'a',
    mark: 'own',
    read(this: { mark: string }): void {
      seen.push(this.mark)
    },
  }
  const list: Reader[] = [reader]
  await using following = store.follow(list)
  reader.read = () => void seen.push('changed')
  list.length = 0
  await following.reached(0)
  t.same(seen, ['own'])
})
