// Virtual time.
import { rmSync } from 'node:fs'
import { type Clock, silentLogger, systemClock } from '@quorate/base'
import { until } from '@quorate/testkit'
import t from 'tap'
import { z } from 'zod'
import {
  command,
  connectStore,
  event,
  openStore,
  projection,
  sharedOrdering,
  type Store,
  table,
} from '../../src/index.ts'
import {
  decodeReadiness,
  decodeStatus,
  encodeOriginQuestion,
  encodeReadiness,
  encodeWatchQuestion,
} from '../../src/protocol/messages/status-message.ts'
import type { Any } from '../../src/schema/definition/any.ts'
import { threePlaces } from '../programs/everywhere.ts'
import { forgetting, people } from '../support/people.ts'
import { SharedTable } from '../support/shared-table.ts'
import { threeNodes } from '../support/three-nodes.ts'
import { captureWarnings } from '../support/warnings.ts'
import { collect } from './metrics/collect.ts'

const history = 'permanent'
const ann = { user: 'ann', text: 'hello' }
const codesOf = async (store: Pick<Store<Any>, 'status'>) =>
  (await store.status()).problems.map(({ code }) => code)
const untilStatus = (store: Any, isMet: (status: Any) => boolean) =>
  until(async () => isMet(await store.status()))

/** The real clock, until a test moves it ahead. */
function skippingClock(): Clock & { skip(ms: number): void } {
  let skippedMs = 0
  return { ...systemClock, now: () => systemClock.now() + skippedMs, skip: (ms) => void (skippedMs += ms) }
}

t.test('a single node reports its offsets as plain data, and has no problem', async (t) => {
  const { metrics, gauges } = collect()
  await using store = await openStore(people, { path: t.testdir(), history, metrics })
  await store.execute.note(ann)
  await store.execute.forget(...forgetting('ann'))
  const view = await store.project(projection('none', people, {}, { Noted() {} }, { version: 1 }))
  await view.reached(store.offset)
  const status = await store.status()
  t.strictSame(JSON.parse(JSON.stringify(status)), status)
  const { offset } = store
  t.match(status, {
    nodeId: 1,
    role: 'leader',
    leaderId: 1,
    ready: true,
    offset,
    indexedOffset: offset,
    spareVoters: 0,
  })
  t.match(status, {
    release: /^\d+\.\d+\.\d+$/,
    freeBytes: Number,
    rewriteRemaining: 0,
    purge: { stepsRemaining: 0, unpurgedSinceMs: Number },
  })
  t.strictSame(status.projections, [{ name: 'none', offset }])
  t.strictSame(status.members, [{ id: 1, isVoter: true, isLeader: true, offset, ready: true }])
  t.strictSame(status.problems, [])
  await until(() => gauges.store_ready === 1 && gauges.store_problems === 0)
  await store.close()
  await t.rejects(store.status(), { code: 'STORE_CLOSED' })
  await until(() => gauges.store_ready === 0)
})

t.test('every node and a client show each member, and how many voters may stop', async (t) => {
  const nodes = await threeNodes(t)
  const clock = skippingClock()
  await nodes.openAll(people, (id) => ({ history, ...(id === 1 && { clock }) }))
  await nodes.node(1).execute.note(ann)
  await using client = connectStore(people, { peers: nodes.peers })
  for (const asked of [nodes.node(1), nodes.node(3), client])
    await untilStatus(
      asked,
      ({ members, spareVoters }) => spareVoters === 1 && members.every(({ offset }: Any) => offset === 1),
    )
  t.match(await client.status(nodes.peers[2]), {
    nodeId: 2,
    role: 'follower',
    leaderId: 3,
    ready: true,
    problems: [],
  })

  await nodes.node(2).close()
  await t.rejects(nodes.node(3).members.remove(1), { code: 'STORE_MEMBERS_REFUSED', message: /no majority/ })
  t.match(await nodes.node(1).status(), {
    ready: true,
    spareVoters: 0,
    members: [{}, { id: 2, offset: undefined }, { ready: true }],
  })

  await nodes.node(3).close()
  await untilStatus(client, ({ leaderId }) => leaderId === undefined)
  t.same(await codesOf(client), [], 'an election is no problem yet')
  clock.skip(10_000)
  t.match(await client.status(), {
    nodeId: 1,
    ready: false,
    offset: 1,
    problems: [{ code: 'STORE_NO_LEADER' }],
  })
  await nodes.open(2, people)
  await untilStatus(client, ({ ready, problems }) => ready && problems.length === 0)
})

t.test('a node on a replaced disk is not ready, and says that it does not vote', async (t) => {
  const { path, peers } = await threePlaces(t)
  const warned: string[] = []
  const logger = { ...silentLogger, warn: ({ code }: Any) => void warned.push(code) }
  const clock = skippingClock()
  const open = (id: number, options = {}): Promise<Any> =>
    openStore(people, {
      path: `${path}/${id}`,
      id,
      peers,
      logger: silentLogger,
      ...options,
    })
  const nodes = await Promise.all([open(1), open(2), open(3)])
  t.teardown(() => Promise.all(nodes.map((node) => node.close())))
  await nodes[0].execute.describe(ann)
  await untilStatus(nodes[0], ({ spareVoters }) => spareVoters === 1)
  await until(() =>
    nodes[0].members.view().members.every(({ directoryId }: Any) => directoryId !== undefined),
  )
  await nodes[2].close()
  rmSync(`${path}/3`, { recursive: true })
  nodes[2] = await open(3, { logger, clock, auditIntervalMs: 20 })
  await until(() => warned.includes('STORE_NOT_A_VOTER'))
  t.match(await nodes[2].status(), { role: 'observer', ready: false, spareVoters: 0 })
  t.equal((await nodes[0].status()).spareVoters, 0)
  await until(async () => (clock.skip(500), (await codesOf(nodes[2])).includes('STORE_NOT_A_VOTER')))
  await nodes[2].members.join()
  await untilStatus(
    nodes[2],
    ({ ready, problems, spareVoters }) => ready && problems.length === 0 && spareVoters === 1,
  )
})

t.test('a purge does not wait for voters that were removed and stopped', async (t) => {
  const nodes = await threeNodes(t)
  const raft = { fetchTimeoutMs: 1_000 }
  await nodes.openAll(people, () => ({ history, raft }))
  await nodes.node(3).execute.note(ann)
  await nodes.node(3).members.remove(3)
  const leader = nodes.node((await nodes.node(1).members.transferLeadership(1)) as number)
  await leader.members.remove(2)
  await until(async () => (await leader.members.list()).length === 3)
  await Promise.all([2, 3].map((id) => nodes.node(id).close()))
  await t.resolves(leader.purge())
})

t.test('a failed projection is a problem until it is closed, and the node stays ready', async (t) => {
  captureWarnings(t)
  await using store = await openStore(people, { path: t.testdir(), history })
  await store.execute.note(ann)
  const view = await store.project(
    projection('broken', people, {}, { Noted: () => JSON.parse('') }, { version: 1 }),
  )
  await view.failed
  t.match(await store.status(), {
    ready: true,
    problems: [{ code: 'STORE_PROJECTION_FAILED', details: { projection: 'broken' } }],
  })
  await view.close()
  t.same(await codesOf(store), [])
})

t.test('a process on a shared log reports an outage of the log, and its end', async (t) => {
  const warnings = captureWarnings(t)
  const [log, clock] = [new SharedTable(() => 0.5).log(), skippingClock()]
  let isDown = false
  const orFail =
    (call: Any) =>
    (...given: Any[]) =>
      isDown ? Promise.reject(new Error('ECONNREFUSED')) : call(...given)
  const ordering = sharedOrdering(
    { ...log, append: orFail(log.append.bind(log)), read: orFail(log.read.bind(log)) },
    { clock },
  )
  await using store = await openStore(people, { log: ordering, clock })
  await store.execute.describe(ann)
  await untilStatus(store, ({ ready }) => ready)
  t.match(await store.status(), { role: 'leader', members: [], spareVoters: undefined, problems: [] })
  isDown = true
  await until(async () => (clock.skip(2_000), (await codesOf(store)).includes('STORE_LOG_UNAVAILABLE')))
  await untilStatus(store, ({ ready, problems }) => !ready && problems[0].message.includes('ECONNREFUSED'))
  t.ok(warnings.some(({ code }) => code === 'STORE_LOG_UNAVAILABLE'))
  isDown = false
  await untilStatus(store, ({ ready, problems }) => ready && problems.length === 0)
})

t.test('a subscription that waits for a new tag is a problem until it ends', async (t) => {
  captureWarnings(t)
  const [{ path, peers: all }, clock] = [await threePlaces(t), skippingClock()]
  const tagged = (tagsVersion: number, tags: string[]) => {
    const Noted = event(1, {}, { tags: () => tags, tagsVersion })
    return { Noted, note: command({ Noted }, {}, (tx) => tx.Noted({})) }
  }
  const [peers, commandTimeoutMs] = [{ 1: all[1] }, 2_000]
  await using voter = await openStore(tagged(1, ['a']), { path, id: 1, peers, history })
  await voter.execute.note({})
  await using observer = await openStore(tagged(2, ['a', 'b']), { peers, clock, commandTimeoutMs })
  await observer.barrier()
  const stop = new AbortController()
  const ended = Array.fromAsync(observer.subscribe({ tags: ['b'], after: 0, signal: stop.signal })).catch(
    () => [],
  )
  const waits = async () =>
    (await observer.status()).problems.some(({ details }) => details['reason'] === 'tags-missing')
  await until(async () => (clock.skip(1_000), waits()))
  stop.abort()
  t.same(await ended, [])
  await until(async () => !(await waits()))
})

t.test('a node that has failed still gives its status', async (t) => {
  const failure = Promise.withResolvers<Error>()
  const ordering = sharedOrdering(new SharedTable(() => 0.5).log())
  await using store = await openStore(people, { log: Object.assign(ordering, { failed: failure.promise }) })
  failure.resolve(new Error('the disk is gone'))
  await store.failed
  t.match(await store.status(), {
    ready: false,
    problems: [{ code: 'STORE_FAILED', message: /the disk is gone/ }],
  })
})

t.test('a follower gets the reason of STORE_UPGRADE_PENDING', async (t) => {
  const nodes = await threeNodes(t)
  const rows = table(1, { id: z.int() }, { key: 'id' })
  const Added = event(2, {})
  await nodes.openAll({ rows })
  const upgraded = await nodes.upgrade(1, { rows, Added, add: command({ Added }, {}, (tx) => tx.Added({})) })
  await t.rejects(upgraded.execute.add({}), {
    code: 'STORE_UPGRADE_PENDING',
    details: { reason: 'older-definition' },
  })
})

t.test('version 1 of the status keeps its bytes, and passes on what a later release adds', async (t) => {
  const problem = { code: 'STORE_OF_A_LATER_RELEASE', sinceMs: 5, message: 'm', details: { nodeId: 2 } }
  const text = `{"version":1,"nodeId":1,"role":"leader","ready":true,"offset":3,"projections":[],"members":[],"rewriteRemaining":0,"purge":{"stepsRemaining":0},"later":{},"problems":[${JSON.stringify(problem)}]}`
  t.match(decodeStatus(Buffer.from(text)), {
    version: undefined,
    offset: 3,
    later: {},
    problems: [problem],
  })
  t.throws(() => decodeStatus(Buffer.from(text.replace('"version":1', '"version":2'))))
})

t.test('a readiness has the version that is asked for', async (t) => {
  const own =
    '{"nodeId":1,"role":"leader","ready":true,"offset":3,"projections":[],"rewriteRemaining":0,"purge":{"stepsRemaining":0},"problems":[]}'
  const second = '"directoryId":"d","offset":3,"ready":true,"quorumId":"q","restoredAt":2'
  const third = `${second},"isSteady":true,"doubts":[2],"timeMs":5,"startedMs":4,"status":${own}`
  const readiness = JSON.parse(`{${third}}`)
  const questions = [encodeOriginQuestion(), encodeWatchQuestion()]
  t.same(
    questions.map((question) => [...question]),
    [
      [0x88, 2],
      [0x88, 3],
    ],
  )
  for (const [index, fields] of [second, third].entries()) {
    const text = `{"version":${index + 2},${fields}}`
    t.equal(Buffer.from(encodeReadiness(readiness, questions[index]!)).toString(), text)
    t.same(decodeReadiness(Buffer.from(text)), JSON.parse(text))
  }
})

t.test('joining changes nothing on the leader', async (t) => {
  const nodes = await threeNodes(t)
  await nodes.openAll(people)
  await t.resolves(nodes.node(3).members.join())
})
