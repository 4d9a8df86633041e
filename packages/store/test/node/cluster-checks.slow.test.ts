// Virtual time.
import { setTimeout as delay } from 'node:timers/promises'
import { until } from '@quorate/testkit'
import { memoryNetwork } from '@quorate/transport-memory'
import t, { type Test } from 'tap'
import { z } from 'zod'
import {
  backupStore,
  command,
  event,
  type MemberOptions,
  openStore,
  restoreStore,
  table,
} from '../../src/index.ts'
import { captureWarnings } from '../support/warnings.ts'

const rows = table(1, { id: z.string(), v: z.number() }, { key: 'id' })
const peers = { 1: 'one', 2: 'two', 3: 'three' }
type Id = keyof typeof peers
const ids = [1, 2, 3] as const

function application(valueOf: () => number = () => 0) {
  const Added = event(2, { id: z.string() }).changes({ rows }, (tx, { id }) =>
    tx.rows.set({ id, v: valueOf() }),
  )
  return { rows, Added, add: command({ Added }, Added.fields, (tx, row) => tx.Added(row)) }
}

const whileOneIsAway = ['STORE_VOTER_AWAY', 'STORE_NO_LEADER']
const codesOf = (warnings: readonly { code?: string | undefined }[]) =>
  new Set(warnings.map(({ code }) => code))

/** Opens nodes without a logger. They are closed when the test ends. */
function cluster(t: Test) {
  const path = t.testdir()
  const network = memoryNetwork()
  const opened: AsyncDisposable[] = []
  const open = async (id: Id, definition = application(), options: Partial<MemberOptions> = {}) => {
    const transport = network.transport(peers[id])
    const common = { path: `${path}/${id}`, id, peers, transport, auditIntervalMs: 400 }
    const store = await openStore(definition, { ...common, ...options })
    opened.push(store)
    return store
  }
  const writeAlone = async (): Promise<void> => {
    await using alone = await openStore(application(), { path: `${path}/1` })
    await alone.execute.add({ id: 'old' })
  }
  const close = async (): Promise<void> => {
    for (const store of opened) await store[Symbol.asyncDispose]()
  }
  return { open, writeAlone, warnings: captureWarnings(t), [Symbol.asyncDispose]: close }
}

t.test('three replicas that all differ are reported after one record, and none stops', async (t) => {
  await using nodes = cluster(t)
  const counted = new Set<Id>()
  const metrics = (id: Id) => ({
    set: () => undefined,
    record: () => undefined,
    add: (name: string) => void (name === 'store_state_mismatches' && counted.add(id)),
  })
  const stores = await Promise.all(
    ids.map((id) => nodes.open(id, application(Math.random), { metrics: metrics(id) })),
  )
  await stores[0]!.execute.add({ id: 'a' })

  await until(() => counted.size === 3)
  t.same(codesOf(nodes.warnings), new Set(['STORE_STATE_MISMATCH']))
  for (const store of stores) await store.execute.add({ id: 'b' })
})

t.test('a replica that differs from the majority stops after one record', async (t) => {
  await using nodes = cluster(t)
  const [one, , odd] = await Promise.all([
    nodes.open(1),
    nodes.open(2),
    nodes.open(
      3,
      application(() => 1),
    ),
  ])
  await one.execute.add({ id: 'a' })

  t.match(await odd.failed, { code: 'STORE_STATE_DIVERGED' })
  t.ok(nodes.warnings.some(({ code }) => code === 'STORE_STATE_DIVERGED'))
  await one.execute.add({ id: 'b' })
})

t.test('a healthy cluster reports nothing, and a reopened member has its rows at once', async (t) => {
  await using nodes = cluster(t)
  const stores = await Promise.all(ids.map((id) => nodes.open(id)))
  for (let i = 0; i < 50; i++) await stores[0]!.execute.add({ id: `row ${i}` })
  for (const store of stores) await store.barrier()
  await delay(2_000)
  for (const store of stores.toReversed()) await store.close()

  const reopened = await nodes.open(3)
  t.equal(reopened.image.rows.size, 50)
  for await (const { reset, rows } of reopened.changes()) {
    t.same({ reset, count: [...rows.rows].length }, { reset: true, count: 50 })
    break
  }
  t.same(nodes.warnings, [])
})

t.test('nodes that are listed in peers and never became voters say so', async (t) => {
  await using nodes = cluster(t)
  await nodes.writeAlone()
  t.equal((await nodes.open(1)).image.rows.size, 1)
  await nodes.open(2)
  await nodes.open(3, application(), { autoJoin: true })

  await until(() => nodes.warnings.length > 0)
  await delay(2_000)
  t.match(nodes.warnings, { length: 1, 0: { code: 'STORE_NOT_A_VOTER', message: /node 2 .*autoJoin/ } })
})

t.test('empty nodes wait for a peer that has data instead of bootstrapping', async (t) => {
  await using nodes = cluster(t)
  await nodes.writeAlone()
  const options = { autoJoin: true }
  const [two] = await Promise.all([
    nodes.open(2, application(), options),
    nodes.open(3, application(), options),
  ])
  await delay(20_000)
  t.equal(two.members.view().leaderId, undefined)
  t.same(codesOf(nodes.warnings), new Set(whileOneIsAway))

  const one = await nodes.open(1, application(), options)
  await until(() => one.members.view().members.filter(({ isVoter }) => isVoter).length === 3)
  await two.barrier()
  t.ok(two.image.rows.get('old'))
  t.same(codesOf(nodes.warnings), new Set(whileOneIsAway))
})

t.test('both sides of a split cluster report it', async (t) => {
  await using nodes = cluster(t)
  await nodes.writeAlone()
  const fewer = { peers: { 2: peers[2], 3: peers[3] } }
  const others = await Promise.all(([2, 3] as const).map((id) => nodes.open(id, application(), fewer)))
  await others[0]!.execute.add({ id: 'new' })
  for (const node of others) await node.close()
  await Promise.all(ids.map((id) => nodes.open(id)))

  const hasReported = (id: Id): boolean =>
    nodes.warnings.some(({ message }) => message.includes(`split: node ${id}`))
  await until(() => ids.every(hasReported))
  t.same(codesOf(nodes.warnings), new Set(['STORE_CLUSTER_SPLIT']))
})

t.test('an observer that has outlived a restore reports the other quorum', async (t) => {
  const [path, network, warnings] = [t.testdir(), memoryNetwork(), captureWarnings(t)]
  const common = { peers: { 1: 'one' }, auditIntervalMs: 400 }
  const voter = (name: string) => ({
    ...common,
    id: 1,
    path: `${path}/${name}`,
    transport: network.transport('one'),
  })
  await using lost = await openStore(application(), voter('lost'))
  await using observer = await openStore(application(), {
    ...common,
    transport: network.transport('observer'),
  })
  await observer.execute.add({ id: 'a' })
  await backupStore(lost, `${path}/backup`)
  await lost.close()
  await using _ = await restoreStore(application(), `${path}/backup`, voter('restored'))
  await until(() => warnings.length > 0)
  t.equal(warnings[0]?.code, 'STORE_CLUSTER_SPLIT')
})
