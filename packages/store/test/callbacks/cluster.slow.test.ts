// Virtual time.
import { eventually } from '@quorate/testkit'
import { defineApi, handle, rpcClient, systemClock, systemRandom } from '@quorate/transport'
import { memoryNetwork } from '@quorate/transport-memory'
import t, { type Test } from 'tap'
import { z } from 'zod'
import { type Any, fail, hang, record } from '../../../base/test/support/recorder.ts'
import { command, connectStore, event, migration, openStore, table } from '../../src/index.ts'
import { ann, quiet, paying, payment, permanent } from './opening.ts'

const principal = 'User:ANONYMOUS'
const need = { operation: 'pay', resourceType: 'account', resourceName: 'ann' }
const ofAnn = { tags: ['user:ann'] }
const peers = { 1: 'one' }

/** Node 1 is the only voter, and node 2 an observer. */
function cluster(t: Test) {
  const nodes = new Map<number, Any>()
  t.teardown(async () => {
    for (const node of [...nodes.values()].toReversed()) await node.close()
  })
  const network = memoryNetwork()
  const directory = t.testdir()
  return {
    network,
    open: async (id: 1 | 2, definition: Any, options: object = {}): Promise<Any> => {
      await nodes.get(id)?.close()
      const place = {
        id,
        peers,
        path: `${directory}/${id}`,
        transport: network.transport(`node ${id}`),
      }
      const joining = id === 2 ? ({ listen: 'two', start: 'join' } as const) : {}
      nodes.set(id, await openStore(definition, { ...quiet, ...place, ...joining, ...options }))
      return nodes.get(id)
    },
  }
}

/** A node whose rules allow everything until `override` replaces one, and a client. */
async function authorized(t: Test, options: object = {}, more: object = {}) {
  const overrides = new Map<string, () => unknown>()
  const rule = (name: string, result: unknown) => record(() => overrides.get(name)?.() ?? result)
  const rules = {
    isAllowed: rule('isAllowed', true),
    commandNeeds: rule('commandNeeds', [need]),
    eventNeeds: rule('eventNeeds', []),
    eraseNeeds: rule('eraseNeeds', []),
    removeNeeds: rule('removeNeeds', []),
    consumerNeeds: rule('consumerNeeds', []),
  }
  const { network, open } = cluster(t)
  const definition = paying()
  const node = await open(1, definition, { ...permanent, ...options, authorization: { ...rules, ...more } })
  const transport = network.transport('client')
  const client: Any = connectStore(definition, { ...quiet, peers, transport })
  t.teardown(() => client.close())
  return { node, client, transport, rules, overrides }
}

t.test("commandNeeds is called once for a client's call, and isAllowed once for each need", async (t) => {
  const { node, client, rules } = await authorized(t)
  await node.execute.pay(ann)
  t.strictSame(rules.commandNeeds.calls, [], "not for the node's own")
  await client.execute.pay(ann)
  t.strictSame(rules.commandNeeds.calls, [[{ principal, command: 'pay', input: ann }]])
  const asked = rules.isAllowed.calls.filter(([{ operation }]) => operation === 'pay')
  t.strictSame(asked, [[{ principal, remoteAddress: asked[0]![0].remoteAddress, api: 'pay', ...need }]])
})

t.test('the rules for events get the principal and the filters, and consumerNeeds the name', async (t) => {
  const { client, rules } = await authorized(t)
  const read = [{ principal, filters: [{ ...ofAnn, types: [] }] }]
  for (const request of [
    () => client.execute.pay(ann, { unchanged: { ...ofAnn, after: 0 } }),
    () => Array.fromAsync(client.events(ofAnn)),
  ]) {
    const before = rules.eventNeeds.calls.length
    await request()
    t.strictSame(rules.eventNeeds.calls[before], read)
  }
  await client.execute.touch({}, { erase: ofAnn })
  t.strictSame([rules.eraseNeeds.calls, rules.removeNeeds.calls], [[read], []])
  await client.execute.touch({}, { erase: { ...ofAnn, remove: true } })
  t.strictSame([rules.eraseNeeds.calls, rules.removeNeeds.calls], [[read, read], [read]])
  await using _ = await client.consume('mail', ofAnn, () => undefined)
  await rules.consumerNeeds.called()
  t.strictSame(rules.consumerNeeds.calls[0], [{ principal, name: 'mail' }])
})

t.test('an exception or a promise from a rule fails the request, and nothing is written', async (t) => {
  const { node, client, overrides } = await authorized(t)
  await client.execute.pay(ann)
  await using _ = await node.consume('mail', { tags: ['user:none'] }, () => undefined)
  const requests = {
    isAllowed: () => client.execute.pay(ann),
    commandNeeds: () => client.execute.pay(ann),
    eventNeeds: () => Array.fromAsync(client.events(ofAnn)),
    eraseNeeds: () => client.execute.touch({}, { erase: ofAnn }),
    removeNeeds: () => client.execute.touch({}, { erase: { ...ofAnn, remove: true } }),
    consumerNeeds: () => client.consumers.pause('mail'),
  }
  for (const [name, request] of Object.entries(requests)) {
    for (const broken of [fail, hang]) {
      overrides.set(name, broken)
      await t.rejects(request(), `${name}: ${broken.name}`)
      overrides.clear()
    }
  }
  t.equal((await Array.fromAsync(node.events())).length, 1)
})

t.test("an application's API handler and its needs are called as by serveRpc", async (t) => {
  const echo = defineApi({
    key: 1_000,
    name: 'Echo',
    versions: [{ request: z.string(), response: z.string() }],
  })
  const handler = record(async (text) => text)
  const needs = record(() => [])
  const { transport } = await authorized(
    t,
    { handlers: [handle(echo, handler)] },
    { needs: new Map([[echo.key, needs]]) },
  )
  await using client = rpcClient({ transport, address: 'one', clock: systemClock, random: systemRandom })
  t.equal(await client.request(echo, 'a'), 'a')
  t.strictSame([needs.calls, handler.calls.length, handler.arities], [[['a']], 1, [2]])
})

t.test("nodeOf gets the principal of another node's requests", async (t) => {
  const nodeOf = record(() => 2)
  const { open } = cluster(t)
  await open(1, paying(), { nodeOf })
  await open(2, paying())
  await nodeOf.called(2)
  t.strictSame(nodeOf.calls.slice(0, 2), [[principal], [principal]])
})

t.test("a command runs only on the leader, and its event's changes once on each node", async (t) => {
  const { open } = cluster(t)
  const nodes = []
  for (const id of [1, 2] as const) {
    const changes = record()
    const run = record((tx) => void tx.Paid(ann))
    const Paid = event(1, payment).changes({}, changes)
    nodes.push({ changes, run, store: await open(id, { Paid, pay: command({ Paid }, {}, run) }) })
  }
  await nodes[1]!.store.execute.pay({})
  for (const { store } of nodes) await store.barrier()
  t.strictSame(
    nodes.map(({ run }) => run.calls.length),
    [1, 0],
  )
  t.strictSame(
    nodes.map(({ changes }) => changes.calls.length),
    [1, 1],
  )
})

t.test(
  'down gets a row that is written during a rolling upgrade, and its exception or promise fails the command',
  async (t) => {
    const version = (fields: Any, migrations: Any[]): Any => {
      const rows: Any = table(1, fields, { key: 'user', migrations })
      return {
        rows,
        put: command(
          { rows },
          { user: payment.user },
          (tx: Any, { user }) => void tx.rows.set({ user, cents: '1' }),
        ),
      }
    }
    const { open } = cluster(t)
    await (await open(1, version(payment, []))).barrier()
    const both = { peers: { ...peers, 2: 'two' } }
    await open(1, version(payment, []), both)
    const older = await open(2, version(payment, []))
    await older.members.join()
    let convert = (row: Any): Any => ({ ...row, cents: Number(row.cents) })
    const down = record((row) => convert(row))
    const up = (row: Any) => ({ ...row, cents: `${row.cents}` })
    const newer = await open(
      1,
      version({ ...payment, cents: z.string() }, [migration(payment, up, down)]),
      both,
    )
    await eventually('the newer node leads', async () => {
      await newer.members.transferLeadership(1)
      await newer.execute.put({ user: 'first' })
      return true
    })
    const before = down.calls.length
    await newer.execute.put({ user: 'ann' })
    t.strictSame(down.calls.slice(before), [[{ user: 'ann', cents: '1' }]])
    for (convert of [fail, hang])
      await t.rejects(newer.execute.put({ user: 'bob' }), { code: 'STORE_UPGRADE_PENDING' })
  },
)
