// Virtual time.
import { silentLogger, systemClock, systemRandom } from '@quorate/base'
import { closers } from '@quorate/base/internal'
import { startProxy } from '@quorate/testkit'
import { freeAddress, freePort } from '@quorate/base/testing'
import t, { type Test } from 'tap'
import { z } from 'zod'
import { openLink } from '../../../src/backends/raft/link.ts'
import { upgradePending } from '../../../src/errors.ts'
import {
  backupStore,
  command,
  connectStore,
  migration,
  openStore,
  restoreStore,
  table,
} from '../../../src/index.ts'
import { type ChangePage, encodeChangePage } from '../../../src/features/changes/change-messages.ts'
import { encodeReplies } from '../../../src/protocol/messages/command-messages.ts'
import { encodeSlice } from '../../../src/protocol/messages/sized-read.ts'
import { failure, type Reply } from '../../../src/protocol/reply.ts'
import type { Any } from '../../../src/schema/definition/any.ts'
import { engineOf } from '../../../src/state-machine/engine.ts'
import { tcp } from '@quorate/transport-tcp'
import { placed, reading, served } from '../../support/placed.ts'
import { threeNodes } from '../../support/three-nodes.ts'

const tables = ['shards'] as const
const second = { reset: false, rows: { shards: [{ key: 2 }] } }

/** A listener that responds to everything with `reply`. */
async function stub(t: Test, reply: Reply): Promise<string> {
  const parts = closers()
  t.teardown(() => parts.closeAll())
  const ports = { clock: systemClock, random: systemRandom, logger: silentLogger, commandTimeoutMs: 4_000 }
  const link = await openLink({ ...ports, peers: {}, listen: '127.0.0.1:0', transport: tcp() }, parts)
  const bytes = encodeReplies([reply])
  link.serve(async () => encodeSlice({ heldMs: 0, id: 0, totalBytes: bytes.length, bytes }))
  return link.address!
}

t.test('a client whose node stops gets a delta from another one, and logs its retry', async (t) => {
  const nodes = await threeNodes(t)
  await nodes.openAll(placed)
  await nodes.node(3).execute.place({ id: 1, owner: 'ann' })
  const warnings: string[] = []
  const logger = { ...silentLogger, warn: (_: object, message: string) => void warnings.push(message) }
  await using client = connectStore(placed, { peers: nodes.peers, logger })
  const next = reading(client.changes({ tables }))
  await next()
  await nodes.node(1).close()
  await nodes.node(3).execute.place({ id: 2, owner: 'bob' })
  t.match(await next(), second)
  t.match(warnings, [/^changes cannot read from the store; retrying/])
})

t.test('a client leaves a node that is cut off from the leader', async (t) => {
  const port = await freePort()
  const own = { id: 1, peers: { 1: `127.0.0.1:${port}` } }
  const { store, listen, connect } = await served(t, placed, own)
  await using proxy = await startProxy({ host: '127.0.0.1', port })
  const observing = await freeAddress()
  await using _ = await openStore(placed, {
    peers: { 1: `127.0.0.1:${proxy.port}` },
    clientListeners: [{ listen: observing }],
    commandTimeoutMs: 1_000,
    logger: silentLogger,
  })
  await store.execute.place({ id: 1, owner: 'ann' })
  const next = reading(connect(placed, { peers: [observing, listen] }).changes({ tables }))
  await next()
  proxy.close()
  const beganMs = performance.now()
  await store.execute.place({ id: 2, owner: 'bob' })
  t.match(await next(), second)
  t.ok(performance.now() - beganMs < 10_000, 'before its poll would have ended')
})

t.test('a client leaves a node that goes silent', async (t) => {
  const { store, listen, connect } = await served(t, placed)
  await using proxy = await startProxy({ host: '127.0.0.1', port: Number(listen.split(':')[1]) })
  const client = connect(placed, { peers: [`127.0.0.1:${proxy.port}`, listen], commandTimeoutMs: 400 })
  await store.execute.place({ id: 1, owner: 'ann' })
  const next = reading(client.changes({ tables }))
  await next()
  proxy.silence()
  await store.execute.place({ id: 2, owner: 'bob' })
  t.match(await next(), second)
})

t.test("a client of an observer with `onRestore: 'reset'` gets a reset after a restore", async (t) => {
  const own = { id: 1, peers: { 1: await freeAddress() } }
  const { path, store, connect } = await served(t, placed, own)
  const listen = await freeAddress()
  const options = { peers: own.peers, clientListeners: [{ listen }], logger: silentLogger }
  await using _ = await openStore(placed, { ...options, onRestore: 'reset' })
  await store.execute.place({ id: 1, owner: 'kept' })
  await backupStore(store, `${path}/backup`)
  await store.execute.place({ id: 2, owner: 'lost' })
  const next = reading(connect(placed, { peers: [listen] }).changes({ tables }))
  t.equal((await next()).rows.shards.length, 2)
  await store.close()
  await using _restored = await restoreStore(placed, `${path}/backup`, { path: `${path}/restored`, ...own })
  const { reset, rows } = await next()
  t.same([reset, rows.shards.map(({ key }) => key)], [true, [1]])
})

t.test(
  'clients of both versions follow a disk table while its migration waits, and the newer one through it',
  async (t) => {
    const key = { worker: z.string(), unit: z.int() }
    const version = (fields: Any, more: object = {}): Any => {
      const units: Any = table(1, fields, { key: ['worker', 'unit'], storage: 'disk', ...more })
      return { units, put: command({ units }, fields, (tx: Any, row) => tx.units.set(row)) }
    }
    const older = version({ ...key, load: z.string() })
    const toNumber = migration({ ...key, load: z.string() }, (row) => ({ ...row, load: Number(row.load) }))
    const newer = version({ ...key, load: z.int() }, { migrations: [toNumber] })
    const nodes = await threeNodes(t)
    await nodes.openAll(older)
    for (const worker of ['a', 'b']) await nodes.node(3).execute.put({ worker, unit: 1, load: '1' })
    await nodes.upgrade(1, newer)
    const follow = (definition: Any) => {
      const client = connectStore<Any>(definition, { peers: [nodes.peers[1]], logger: silentLogger })
      t.teardown(() => client.close())
      const next = reading(client.changes({ tables: [{ table: 'units', prefix: ['a'] }] }))
      return async () => (await next()).rows.units.map(({ after }: Any) => after.load)
    }
    const ofOlder = follow(older)
    const ofNewer = follow(newer)
    t.strictSame([await ofOlder(), await ofNewer()], [['1'], [1]])
    await nodes.node(3).execute.put({ worker: 'a', unit: 1, load: '2' })
    t.strictSame([await ofOlder(), await ofNewer()], [['2'], [2]])
    for (const id of [2, 3]) await nodes.upgrade(id, newer)
    await nodes.node(1).execute.put({ worker: 'a', unit: 1, load: 3 })
    t.strictSame(await ofNewer(), [3])
    await t.rejects(ofOlder(), { code: 'STORE_RECORD_UNREADABLE' })
  },
)

t.test('STORE_UPGRADE_PENDING is thrown only if no reachable node knows the request', async (t) => {
  const { listen, connect } = await served(t, placed)
  const older = await stub(t, failure('.changes', upgradePending('older-definition', 'unknown command')))
  const first = (peers: string[]) => reading(connect(placed, { peers }).changes({ tables }))()
  await t.rejects(first([older, await freeAddress()]), { code: 'STORE_UPGRADE_PENDING' })
  t.match(await first([older, listen]), { reset: true })
})

const rowOf = (id: number): Any =>
  engineOf(placed).encodeRecords([{ type: 'shards', set: { id, owner: '' } }])
const valid = { session: 1, offset: 5, isReset: true, hasMore: false, records: rowOf(1) }
const wrong: readonly (readonly [string, Partial<ChangePage>, number | undefined, string])[] = [
  ['an earlier offset', {}, 6, 'STORE_ANSWER_INVALID'],
  ['a delta without `after`', { isReset: false }, undefined, 'STORE_ANSWER_INVALID'],
  ['a row that was not chosen', { records: rowOf(2) }, undefined, 'STORE_ANSWER_INVALID'],
  ['a truncated row', { records: rowOf(1).subarray(0, -1) }, undefined, 'STORE_RECORD_UNREADABLE'],
]
for (const [what, fields, after, code] of wrong)
  t.test(`a client refuses ${what}`, async (t) => {
    const peer = await stub(t, {
      kind: 'answered',
      answer: encodeChangePage({ origin: 0, ...valid, ...fields }),
      offset: 0,
    })
    await using client = connectStore(placed, { peers: [peer], logger: silentLogger })
    await t.rejects(reading(client.changes({ tables: [{ table: 'shards', prefix: [1] }], after }))(), {
      code,
    })
  })
