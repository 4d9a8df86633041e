// Virtual time.
import t from 'tap'
import { z } from 'zod'
import {
  backupStore,
  command,
  connectStore,
  event,
  openStore,
  projection,
  sharedOrdering,
  upcast,
} from '../../../src/index.ts'
import type { Any } from '../../../src/schema/definition/any.ts'
import { SharedTable } from '../../support/shared-table.ts'
import { threeNodes } from '../../support/three-nodes.ts'
import { captureWarnings } from '../../support/warnings.ts'

const history = 'permanent'
const offsetsOf = (events: AsyncIterable<Any>) => Array.fromAsync(events, ({ offset }) => offset)

function application(v: z.ZodType, options: Any, id = 1): Any {
  const Placed = event(id, { v }, options)
  return { Placed, place: command({ Placed }, { v }, (tx: Any, input) => tx.Placed(input)) }
}
const own = ({ v }: Any) => [`v:${v}`]
const reworded = (data: Any) => [`v:${data.v}`]

t.test('a node with other tags does not answer a client as if nothing matched', async (t) => {
  const nodes = await threeNodes(t)
  await nodes.openAll(application(z.string(), { tags: own }), () => ({ history }))
  const next = application(z.string(), { tags: ({ v }: Any) => [`v:${v}`, 'customer:ann'] })
  const leader = await nodes.upgrade(1, next)
  await leader.members.transferLeadership(1)
  await using client: Any = connectStore(next, { peers: [nodes.peers[3]] })
  for (const v of ['a', 'b', 'c']) await client.execute.place({ v })
  const query = { tags: ['customer:ann'] }
  t.same(await offsetsOf(client.events(query)), [1, 2, 3])
  t.match(await client.subscribe(query)[Symbol.asyncIterator]().next(), { value: { offset: 1 } })
})

t.test('a condition on a new tag passes only once, whatever values give that tag', async (t) => {
  const changes: Record<string, [z.ZodType, (v: Any) => string[], unknown]> = {
    url: [z.url(), (v) => [new URL(v).host], 'https://example.com/a'],
    set: [z.set(z.string()), (v) => [...v], new Set(['element'])],
    option: [z.enum(['a', 'b', 'c', 'd']), (v) => (v === 'd' ? ['last'] : []), 'd'],
    prefix: [z.string(), (v) => (v.startsWith('PROMO') ? ['promo'] : []), 'PROMO1'],
    trimmed: [z.string(), (v) => [v.trim()], ' padded '],
  }
  const definitionOf = (isNew: boolean) =>
    Object.fromEntries(
      Object.entries(changes).flatMap(([name, [schema, tagsOf]], index) => {
        const before = ({ v }: Any) => (name === 'trimmed' ? [v] : [])
        const tags = isNew ? ({ v }: Any) => tagsOf(v) : before
        return Object.entries(application(schema, { tags }, index + 1)).map(([key, part]) => [
          name + key,
          part,
        ])
      }),
    )
  const nodes = await threeNodes(t)
  await nodes.openAll(definitionOf(false), () => ({ history }))
  const follower: Any = await nodes.upgrade(1, definitionOf(true))
  for (const [name, [, tagsOf, v]] of Object.entries(changes)) {
    const claim = () => follower.execute[`${name}place`]({ v }, { unchanged: { tags: tagsOf(v) } })
    await claim()
    await t.rejects(claim(), { code: 'STORE_UPGRADE_PENDING' }, name)
  }
})

t.test('after a rollback, a query finds the events whose tag a rewrite has removed', async (t) => {
  const path = t.testdir()
  const open = (tagsVersion: number): Promise<Any> =>
    openStore(application(z.string(), { tags: () => [`tag:${tagsVersion}`], tagsVersion }), { path, history })
  {
    await using store = await open(1)
    for (const v of ['a', 'b']) await store.execute.place({ v })
  }
  for (const version of [2, 1]) {
    await using store = await open(version)
    t.same(await offsetsOf(store.events({ tags: [`tag:${version}`] })), [1, 2], `version ${version}`)
  }
})

t.test('a definition that leaves out an upcast does not lose the old events', async (t) => {
  captureWarnings(t)
  const path = t.testdir()
  const upcasts = [upcast(1, { v: z.string() }, (data) => data)]
  for (const definition of [
    application(z.string(), { tags: own }),
    application(z.string(), { tags: own, upcasts }, 2),
  ]) {
    await using store: Any = await openStore(definition, { path, history })
    await store.execute.place({ v: 'a' })
  }
  await using store: Any = await openStore(application(z.string(), { tags: own }, 2), { path })
  for (const query of [{ tags: ['v:a'] }, { types: ['Placed'] }])
    await t.rejects(offsetsOf(store.events(query)), {
      code: 'STORE_EVENT_UNREADABLE',
      details: { offset: 1 },
    })
})

t.test('reworded tags are served from the index, without the old log', async (t) => {
  const [table, indexPath] = [new SharedTable(() => 0.5), t.testdir()]
  const open = (tags: Any): Promise<Any> =>
    openStore(application(z.string(), { tags }), { log: sharedOrdering(table.log()), history, indexPath })
  {
    await using store = await open(own)
    for (const v of ['damaged', 'b', 'c']) await store.execute.place({ v })
    await offsetsOf(store.events())
    await store.snapshot()
  }
  const entry = table.entries.find(({ bytes }) => Buffer.from(bytes).includes('damaged'))!
  entry.bytes[Buffer.from(entry.bytes).indexOf('damaged')]! ^= 1
  await using store = await open(reworded)
  t.same(await offsetsOf(store.events({ tags: ['v:damaged'] })), [1])
  await t.resolves(backupStore(store, `${indexPath}/backup`))
})

t.test('a build that only renames variables keeps the checkpoint of a projection', async (t) => {
  const path = t.testdir()
  const seen: number[] = []
  const builds = [
    [own, (_tx: Any, { offset }: Any) => void seen.push(offset)],
    [reworded, (_tx: Any, renamed: Any) => void seen.push(renamed.offset)],
  ] as const
  for (const [tags, Placed] of builds) {
    const definition = application(z.string(), { tags, tagsVersion: 1 })
    await using store: Any = await openStore(definition, { path, history })
    await store.execute.place({ v: 'a' })
    const counting = projection('seen', definition, {}, { Placed } as Any, {
      version: 1,
      rebuildOn: 'version',
    })
    await (await store.project(counting)).reached(store.offset)
  }
  t.same(seen, [1, 2])
})

t.test('bound tags without a version get a warning', async (t) => {
  const warnings = captureWarnings(t)
  await using store: Any = await openStore(application(z.string(), { tags: own.bind(undefined) }), {
    path: t.testdir(),
    history,
  })
  await store.execute.place({ v: 'a' })
  t.match(warnings, [{ code: 'STORE_VERSION_UNDECLARED', message: /bound function/ }])
})
