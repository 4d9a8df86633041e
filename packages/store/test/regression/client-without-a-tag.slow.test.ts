// Virtual time.
import { until } from '@quorate/testkit'
import t, { type Test } from 'tap'
import { z } from 'zod'
import { command, connectStore, entity, event, openStore } from '../../src/index.ts'
import type { Any } from '../../src/schema/definition/any.ts'
import { threePlaces } from '../programs/everywhere.ts'

const money = { account: z.string(), cents: z.int() }
const tags = ({ account }: Any) => [`account:${account}`]
const otherTags = ({ cents }: Any) => [`cents:${cents}`]
const [ann, stream] = [{ account: 'ann', cents: 100 }, { tags: ['account:ann'] }]
const offsetsOf = (events: AsyncIterable<Any>) => Array.fromAsync(events, ({ offset }) => offset)

function ledger(options: object = {}): Any {
  const Deposited = event(1, money, options)
  return { Deposited, deposit: command({ Deposited }, money, (tx, input) => tx.Deposited(input)) }
}

/** A voter on which ann has two events, after it was opened with each of `versions` in turn. */
async function voter(t: Test, ...versions: object[]) {
  let store: Any
  t.teardown(() => store.close())
  const places = await threePlaces(t)
  const peers = { 1: places.peers[1] }
  for (const [index, version] of versions.entries()) {
    await store?.close()
    store = await openStore(ledger(version), { path: places.path, id: 1, peers, history: 'permanent' })
    if (index === 0) for (const _ of [1, 2]) await store.execute.deposit(ann, { metadata: {} })
  }
  return { store, peers }
}

for (const [name, ofNode, ofClient] of [
  ['declares no tags', { tags }, {}],
  ['declares no tags, beside a tagsVersion', { tags, tagsVersion: 1 }, {}],
  ['declares other tags', { tags }, { tags: otherTags }],
  ['is one tagsVersion behind', { tags, tagsVersion: 2 }, { tags: () => [], tagsVersion: 1 }],
] as const)
  t.test(`a client that ${name} gets the events with a stored tag`, async (t) => {
    const { peers } = await voter(t, ofNode)
    const definition = ledger(ofClient)
    await using client: Any = connectStore(definition, { peers })
    t.same(await offsetsOf(client.events(stream)), [1, 2])
    t.same(await offsetsOf(client.events({ ...stream, backwards: true, limit: 1 })), [2])
    t.same(await offsetsOf(client.events({ tags: ['account:bob'] })), [])
    await using subscription = client.subscribe(stream)
    t.match(await subscription.next(), { value: { offset: 1, data: ann } })
    const balance = entity({ Deposited: definition.Deposited } as Any, {
      tags,
      initial: 0,
      evolve: { Deposited: (sum: number, { data }: Any) => sum + data.cents },
    })
    if ('tags' in ofClient) t.same(await client.load(balance, ann), { state: 200, offset: 2 })
    else await t.rejects(async () => client.load(balance, ann), { code: 'STORE_DEFINITION_INVALID' })
    const consumed: number[] = []
    await client.consume('audit', stream, ({ offset }: Any) => void consumed.push(offset))
    await until(() => consumed.length === 2)
    await t.rejects(client.execute.deposit(ann, { unchanged: stream }), { code: 'STORE_CONDITION_FAILED' })
    await t.resolves(client.execute.deposit(ann, { unchanged: { ...stream, after: 2 } }))
  })

t.test('an observer in memory gets the events with a stored tag', async (t) => {
  const { peers } = await voter(t, { tags })
  await using observer: Any = await openStore(ledger(), { peers })
  await observer.barrier()
  t.same(await offsetsOf(observer.events(stream)), [1, 2])
})

t.test('a client with a higher tagsVersion leaves a removed tag out of reads and conditions', async (t) => {
  const { store, peers } = await voter(t, { tags, tagsVersion: 1 })
  const bigOnly = (data: Any) => (data.cents > 100 ? tags(data) : [])
  await using client: Any = connectStore(ledger({ tags: bigOnly, tagsVersion: 2 }), { peers })
  t.same(await offsetsOf(client.events(stream)), [])
  await t.resolves(client.execute.deposit({ ...ann, cents: 500 }, { unchanged: stream }))
  await store.execute.deposit(ann)
  t.same(await offsetsOf(client.events(stream)), [3])
  const failure = await client.execute.deposit(ann, { unchanged: stream }).catch((error: Any) => error)
  t.strictSame([failure.code, failure.details], ['STORE_CONDITION_FAILED', { offset: 3 }])
  await t.resolves(client.execute.deposit(ann, { unchanged: { ...stream, after: 3 } }))
})

for (const [name, ofClient] of [
  ['the same definition', { tags: otherTags }],
  ['another build of it', { tags: (data: Any) => [`cents:${data.cents}`] }],
] as const)
  t.test(`a tag that the nodes have dropped does not count for a client with ${name}`, async (t) => {
    const { peers } = await voter(t, { tags }, { tags: otherTags })
    await using client: Any = connectStore(ledger(ofClient), { peers })
    t.same(await offsetsOf(client.events(stream)), [])
    await t.resolves(client.execute.deposit(ann, { unchanged: stream }))
  })

t.test('a tag that the nodes have dropped counts for a client that still gives it', async (t) => {
  const { peers } = await voter(t, { tags }, {})
  await using client: Any = connectStore(ledger({ tags }), { peers })
  t.same(await offsetsOf(client.events(stream)), [1, 2])
  await t.rejects(client.execute.deposit(ann, { unchanged: stream }), { code: 'STORE_CONDITION_FAILED' })
})
