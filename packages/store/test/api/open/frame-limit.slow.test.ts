// Virtual time.
import { sleep, systemClock } from '@quorate/base'
import { until } from '@quorate/testkit'
import { memoryNetwork } from '@quorate/transport-memory'
import t, { type Test } from 'tap'
import { backupStore, connectStore, moveStore, openStore, restoreStore } from '../../../src/index.ts'
import { copyBackup, runningSource } from '../../../src/internal.ts'
import type { Any } from '../../../src/schema/definition/any.ts'
import { inside } from '../../support/inside.ts'
import { idsOf, range, sizable } from '../../support/notes.ts'

const maxFrameBytes = 262_144
const peers = { 1: 'one' }
const history = 'permanent'

const hashOf = (store: object): number => inside(store).stateHash

/** A leader, an observer with a client listener for larger frames, an observer without a disk, and a client. */
async function cluster(t: Test) {
  const open: AsyncDisposable[] = []
  t.teardown(() => Promise.all(open.map((each) => each[Symbol.asyncDispose]())))
  const kept = <Each extends AsyncDisposable>(each: Each): Each => (open.push(each), each)
  const path = t.testdir()
  const network = memoryNetwork({ maxFrameBytes })
  const wide = memoryNetwork().transport()
  const on = (host: string) => ({ peers, transport: network.transport(host) })
  const leader = kept(await openStore(sizable, { ...on('one'), path: `${path}/1`, id: 1, history }))
  const clientListeners = [{ listen: 'wide', transport: wide }]
  const observer = kept(await openStore(sizable, { ...on('two'), path: `${path}/2`, clientListeners }))
  const diskless = kept(await openStore(sizable, on('three')))
  const client = kept(connectStore(sizable, on('client')))
  const wideClient = kept(connectStore(sizable, { peers: ['wide'], transport: wide }))
  await client.execute.say({ bytes: 0, count: 0 }, { idempotencyKey: 'the history is on' })
  const { term } = leader.members.view()
  const assertUndisturbed = async (): Promise<void> => {
    await Promise.all([observer.barrier(), diskless.barrier()])
    t.same([hashOf(observer), hashOf(diskless)], [hashOf(leader), hashOf(leader)])
    t.equal(leader.members.view().term, term)
  }
  return { path, on, leader, observer, diskless, client, wideClient, assertUndisturbed }
}

t.test('batches, bundles of commands and bundles of replies fit the frames', async (t) => {
  const { leader, observer, client, wideClient, assertUndisturbed } = await cluster(t)
  const large = await client.execute.generate({ count: 3, bytes: 400_000, result: 200_000 })
  t.equal(large.length, 200_000)
  const metadata = { note: 'm'.repeat(4_000) }
  await Promise.all(range(200).map((from) => leader.execute.say({ from, bytes: 9 }, { metadata })))
  for (const [index, { execute }] of [observer, client, wideClient].entries()) {
    await Promise.all(range(9).map((id) => execute.put({ id, text: 'y'.repeat(100_000) })))
    const results = await Promise.all([
      ...range(6).map((id) =>
        execute.generate({ bytes: 1, result: 60_000 }, { idempotencyKey: `${index} ${id}` }),
      ),
      ...range(6).map(() => execute.echo({ bytes: 60_000 })),
    ])
    t.same(new Set(results.map(({ length }) => length)), new Set([60_000]))
  }
  await assertUndisturbed()
})

t.test('what cannot be split is refused with a code', async (t) => {
  const { leader, observer, client, wideClient, assertUndisturbed } = await cluster(t)
  const { offset } = leader
  const bytes = 300_000
  for (const { execute } of [observer, client, wideClient]) {
    await t.rejects(execute.put({ id: 1, text: 'x'.repeat(bytes) }), { code: 'STORE_INPUT_TOO_LARGE' })
    await t.rejects(execute.generate({ bytes: 1, result: bytes }), { code: 'STORE_ANSWER_INVALID' })
    await t.rejects(execute.say({ bytes }), { code: 'STORE_EVENT_TOO_LARGE' })
    await t.rejects(execute.echo({ bytes }), { code: 'STORE_RESULT_TOO_LARGE' })
  }
  await t.rejects(client.read.put({ id: 1, text: 'x'.repeat(bytes) }), { code: 'STORE_INPUT_TOO_LARGE' })
  await t.rejects(client.read.echo({ bytes }), { code: 'STORE_RESULT_TOO_LARGE' })
  t.equal((await wideClient.read.echo({ bytes })).length, bytes, 'a client listener has a limit of its own')
  t.equal(leader.offset, offset)
  await assertUndisturbed()
})

t.test('pages of events, rows and backups fit the frames, and so does a purge', async (t) => {
  const { path, on, leader, diskless, client, assertUndisturbed } = await cluster(t)
  await leader.execute.say({ count: 40, bytes: 20_000 })
  await leader.execute.generate({ count: 40, bytes: 20_000 })
  for (const reader of [client, diskless]) {
    t.same(await idsOf(reader.events()), range(40))
    t.same(await idsOf(reader.events({ backwards: true })), range(40).toReversed())
    for (const ids of await Promise.all(range(3).map(() => idsOf(reader.subscribe({ after: 0 }), 40))))
      t.same(ids, range(40))
  }
  await using tool = runningSource(on('tool'))
  const page = await tool.reads.rows({ table: 'notes', key: [], limit: 1_000, allowStale: false })
  t.match(page, { hasMore: true, next: [page.rows.length - 1] })
  const backup = await copyBackup(tool.reads.backup(false), `${path}/backup`, new AbortController().signal)
  t.equal(backup.offset, leader.offset)
  await leader.execute.say({ bytes: 0, count: 0 }, { erase: { types: ['Said'], until: 3 } })
  await leader.purge()
  t.same(await idsOf(client.events()), range(40).slice(3))
  await assertUndisturbed()
})

t.test('a restore and a move write batches that an observer can fetch', async (t) => {
  const path = t.testdir()
  await using source = await openStore(sizable, { path: `${path}/source`, history })
  await source.execute.say({ count: 40, bytes: 20_000 })
  await source.execute.generate({ count: 2, bytes: 400_000 })
  await backupStore(source, `${path}/backup`)
  for (const way of ['restore', 'move']) {
    const network = memoryNetwork({ maxFrameBytes })
    const to = { path: `${path}/${way}`, id: 1, peers, transport: network.transport('one') }
    const opening = way === 'move' ? moveStore(source, to) : restoreStore(sizable, `${path}/backup`, to)
    // The move copies the batches of these commands from the source's log.
    for (let left = way === 'move' ? 20 : 0; left > 0; left--) {
      await source.execute.generate({ bytes: 300_000 }).catch(({ code }) => t.equal(code, 'STORE_MOVED'))
      await sleep(systemClock, 20)
    }
    await using target = await opening
    const transport = network.transport('two')
    await using observer = await openStore(sizable, { path: `${path}/${way}-2`, peers, transport })
    await until(() => observer.offset === target.offset, { timeoutMs: 20_000 })
    t.equal(hashOf(observer), hashOf(target))
  }
})

t.test('a store opens on a transport with smaller frames, and warns', async (t) => {
  const codes: unknown[] = []
  const logger = { debug() {}, info() {}, warn: ({ code }: Any) => void codes.push(code), error() {} }
  const transport = memoryNetwork({ maxFrameBytes: 65_536 }).transport()
  await using store = await openStore(sizable, { path: t.testdir(), id: 1, peers, transport, logger })
  t.equal(await store.execute.generate({ bytes: 100_000, result: 1 }), 'x')
  t.ok(codes.includes('STORE_FRAME_LIMIT_LOW'))
})
