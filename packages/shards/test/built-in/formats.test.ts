// Virtual time.
import { existsSync, readFileSync, writeFileSync } from 'node:fs'
import { systemClock, systemRandom } from '@quorate/base'
import { packValue, unpackValue } from '@quorate/store/internal'
import { type Api, handle, rpcClient, serveRpc, type Transport } from '@quorate/transport'
import { memoryNetwork } from '@quorate/transport-memory'
import t from 'tap'
import { z } from 'zod'
import { CheckedRows } from '../../src/built-in/checked-rows.ts'
import { Cleaner } from '../../src/built-in/cleaner.ts'
import { decodeCursor, encodeCursor, eventsIn, logRow } from '../../src/built-in/event-format.ts'
import { Executor } from '../../src/built-in/executor.ts'
import { encodeEffects, packEffects, revision, unpackEffects } from '../../src/built-in/format.ts'
import { TableStorage } from '../../src/built-in/table-storage.ts'
import { keyOf } from '../../src/format/keys.ts'
import { defineShards, type ShardDefinition, shardQuery, shardTable } from '../../src/index.ts'
import { limitsOf } from '../../src/limits.ts'
import { collectApi, dropApi, executeBatchApi, queryBatchApi } from '../../src/protocol/batch-apis.ts'
import {
  type CommandRequest,
  executeApi,
  executeByNumberApi,
  queryApi,
  roomApi,
} from '../../src/protocol/command-apis.ts'
import { readEventsApi } from '../../src/protocol/event-apis.ts'
import { appendShardsApi, confirmApi } from '../../src/protocol/frame-apis.ts'
import type { Host } from '../../src/server/extension.ts'
import { MemoryDatabase } from '../support/memory-database.ts'
import { ledgerIn } from './events/ledger.ts'
import { counters } from './service.ts'

const hex = (bytes: Uint8Array | readonly Uint8Array[]) => Buffer.concat([bytes].flat()).toString('hex')
const fileOf = (name: string) => `${import.meta.dirname}/../fixtures/1/${name}`
function fixture(name: string, lines: readonly string[]) {
  if (process.env['REWRITE'] === '1' && !existsSync(fileOf(name)))
    writeFileSync(fileOf(name), `${lines.join('\n')}\n`)
  return readFileSync(fileOf(name), 'utf8').trimEnd().split('\n')
}

const fail = (error: unknown) => t.error(error)
const nowMs = 1_800_000_000_000
const clock = { ...systemClock, now: () => 0, wallTime: () => nowMs }
const shard = { topicName: 'marks', topicId: 'AbCdEfGhIjKlMnOpQrSt-_', partitionId: 0 }
const call = (sequence: number, name: string, input: object): CommandRequest => ({
  ...shard,
  shards: 1,
  name,
  input: packValue(input),
  key: 'é',
  clientId: '0123456789abcdef'.repeat(2),
  sequence,
  deadlineMs: nowMs + 30_000,
  attempt: 'repeat',
})
const calls = [
  call(31, 'add', { by: 5 }),
  call(32, 'add', { by: -9 }),
  call(33, 'put', { text: 'a' }),
  call(34, 'remove', {}),
  { ...call(35, 'add', {}), attempt: 'settle' as const },
]

async function open(stored: Map<string, Uint8Array>, definition: ShardDefinition = counters) {
  const rows = new CheckedRows(new MemoryDatabase(stored), fail)
  const storage = new TableStorage()
  await storage.start(definition, {
    rows,
    cleaner: new Cleaner(rows, fail),
    clock,
    checkRoomForCopy: async () => {},
  })
  let mark = 2 ** 40
  const host = {
    clock,
    limits: limitsOf({}),
    store: { image: { partitions: { rows: { count: () => 1 } } } },
  }
  return {
    replica: await storage.open(keyOf(shard), shard),
    executor: new Executor(definition, host as unknown as Host, () => ++mark),
  }
}

t.test('the effects, outcomes and rows of format 1 are written and read', async (t) => {
  const stored = new Map<string, Uint8Array>()
  const { replica, executor } = await open(stored)
  const { change, responses } = await executor.prepare(replica, calls, undefined)
  const group = [change!, ...(responses as Uint8Array[])].map(hex)
  t.strictSame(group, fixture('effects.txt', group))
  await replica.apply([unpackValue(change!)], Uint8Array.of(7), revision)
  const lines = [...stored]
    .filter(([key]) => key !== 'tables')
    .map(([key, value]) => `${key} ${hex(value)}`)
    .toSorted()
  const recorded = fixture('tables.txt', lines)
  t.strictSame(lines, recorded)

  const rows = recorded
    .map((line) => line.split(' '))
    .map(([key, value]) => [key!, Buffer.from(value!, 'hex')] as const)
  const old = await open(new Map(rows))
  const repeated = await old.executor.prepare(old.replica, calls, undefined)
  t.strictSame([repeated.change, (repeated.responses as Uint8Array[]).map(hex)], [undefined, group.slice(1)])
  t.same(unpackValue((await old.executor.query(old.replica, call(0, 'count', {}))) as Uint8Array), [0, 5])
  const [chunk] = await Array.fromAsync(old.replica.snapshot().chunks)
  const own = rows.filter(([key]) => key.startsWith('1/'))
  const record = [
    ['#tables', stored.get('tables')!.subarray(4)],
    ['#tables', undefined],
  ] as const
  const sent = own.map(([key, value]) => [key.slice(2), value.subarray(4)] as const)
  t.equal(hex(chunk!), hex(encodeEffects([...record, ...sent])))
})

t.test('the tables of a later release are refused', async (t) => {
  const stored = new Map<string, Uint8Array>()
  await new CheckedRows(new MemoryDatabase(stored), fail).write([
    ['format', Buffer.from('Quorate shard tables 2')],
  ])
  await t.rejects(open(stored), { code: 'SHARD_STORAGE_MISMATCH' })
})

t.test('the record of the tables, version 1, is written and read', async (t) => {
  const withDefault = (isPublic: boolean) => {
    const kinds = [z.null(), z.object({ isPublic: z.boolean().default(isPublic) })] as const
    const get = shardQuery({ counts: shardTable('counts', z.union(kinds)) }, {}, () => 1)
    return defineShards({ name: 'marks', shards: 1, queries: { get } })
  }
  const stored = new Map<string, Uint8Array>()
  await open(stored)
  const { replica } = await open(stored, withDefault(false))
  const [recorded] = fixture('table-record.txt', [hex(stored.get('tables')!)])
  t.equal(hex(stored.get('tables')!), recorded)
  await replica.apply([encodeEffects([['counts/k', packValue({})]])], Uint8Array.of(7), revision)
  stored.set('tables', Buffer.from(recorded!, 'hex'))
  await t.rejects(open(stored, withDefault(true)), /the default of counts.isPublic has changed/)
  await new CheckedRows(new MemoryDatabase(stored), fail).write([['tables', packValue([2])]])
  await t.rejects(open(stored), { code: 'SHARD_STORAGE_MISMATCH', message: /later release/ })
})

t.test('the rows of events and the cursor, version 1, are written and read', async (t) => {
  const stored = new Map<string, Uint8Array>()
  const { replica, executor } = await open(stored, ledgerIn())
  for (const request of [
    call(0, 'pay', { cents: [1, 2] }),
    { ...call(1, 'note', { length: 1 }), key: null },
  ]) {
    const { change } = await executor.prepare(replica, [request], undefined)
    await replica.apply([unpackValue(change!)], Uint8Array.of(7), revision)
  }
  const rows = [...stored].filter(([key]) => key.includes(logRow) || key === 'tables')
  const lines = [
    encodeCursor(3, [0, 1, 2 ** 40 + 1]),
    ...rows.map(([key, value]) => `${key} ${hex(value)}`).toSorted(),
  ]
  const [cursor, ...recorded] = fixture('events.txt', lines)
  t.strictSame(lines, [cursor, ...recorded])

  const old = recorded
    .map((line) => line.split(' '))
    .map(([key, value]) => [key!, Buffer.from(value!, 'hex')] as const)
  const { log } = (await open(new Map(old), ledgerIn())).replica.feed
  const events = (await log.read(0, log.bounds.end)).flatMap((block) => eventsIn(block)!)
  t.same(
    events.map(([label, data]) => [label, unpackValue(data)]),
    [
      ['Paid/é', { cents: 1 }],
      ['Paid/é', { cents: 2 }],
      ['Noted', 'x'],
    ],
  )
  const { shard: number, place } = decodeCursor(cursor!)!
  t.strictSame([number, log.has(place), log.has([0, 2, place[2]])], [3, true, false])
})

t.test('the events of a later release are refused, and nothing is stored', async (t) => {
  const { replica } = await open(new Map())
  const applied = replica.apply([encodeEffects([[logRow, Uint8Array.of(2)]])], Uint8Array.of(7), revision)
  await t.rejects(applied, { code: 'SHARD_STORAGE_MISMATCH', message: /events are from a later release/ })
  t.equal(replica.version(), undefined)
})

t.test('the request of a subscriber keeps its bytes', async (t) => {
  const request = {
    topicName: shard.topicName,
    topicId: shard.topicId,
    wanted: [
      [0, 0, 0],
      [1, 2, 2 ** 40],
      [2, 1, 3],
    ],
    waitMs: 5_000,
    maxBytes: 1_000,
  }
  const frames = await framesOf([[readEventsApi, request, [[], null, [Uint8Array.of(1)]]]])
  t.strictSame(frames, fixture('event-frames.txt', frames))
})

t.test('a command by number keeps its bytes', async (t) => {
  const frames = await framesOf([[executeByNumberApi, { ...calls[0], key: null }, Uint8Array.of(1)]])
  t.strictSame(frames, fixture('numbered-command-frames.txt', frames))
})

t.test('the requests of a definition keep their bytes', async (t) => {
  const { shards, name, input } = calls[0]!
  const frames = await framesOf([
    [{ ...executeApi, versions: executeApi.versions.slice(0, 1) }, calls[0], Uint8Array.of(1)],
    [queryApi, { ...shard, shards, name, input, key: null }, Uint8Array.of(2)],
    [roomApi, null, { isLow: true }],
  ])
  t.strictSame(frames, fixture('command-frames.txt', frames))
})

t.test('the requests that many shards share keep their bytes', async (t) => {
  const { topicName, topicId, shards, name, key, input, clientId, sequence, deadlineMs } = calls[0]!
  const batch = { clientId, batch: 3 }
  const request = { ...batch, topicName, topicId, shards }
  const response = [
    [
      [0, Uint8Array.of(1)],
      [2, 'SHARD_BUSY', 'later'],
    ],
    1.5,
  ]
  const frames = await framesOf([
    [executeBatchApi, { ...request, calls: [[0, name, key, input, sequence, deadlineMs], null] }, response],
    [queryBatchApi, { ...request, calls: [[1, name, null, input, 0, 0]] }, response],
    [collectApi, batch, [[], 0]],
    [dropApi, { ...batch, indexes: [1] }, null],
    [appendShardsApi, [['token', [0, 1, 2, 3], Uint8Array.of(4)]], Uint8Array.of(1)],
    [confirmApi, null, { incarnationId: 'process', brokerEpoch: 5, restoredAt: 0, offset: 9 }],
  ])
  t.strictSame(frames, fixture('shared-frames.txt', frames))
})

t.test('a change of effects is the packed value that 0.13 sends and reads', async (t) => {
  for (const bytes of [0, 300, 70_000]) {
    const effects = [
      ['texts/k', new Uint8Array(bytes)],
      ['texts/l', undefined],
    ] as const
    const change = packValue(encodeEffects(effects))
    t.equal(hex(packEffects(effects)), hex(change))
    t.equal(hex(unpackEffects(change) as Uint8Array), hex(encodeEffects(effects)))
  }
})

async function framesOf(exchanges: [Api, unknown, unknown][]) {
  const inner = memoryNetwork().transport('host')
  const frames: string[] = []
  const transport: Transport = {
    connect: (address) => inner.connect(address),
    listen: (address, handler) =>
      inner.listen(address, async (frame, context) => {
        const response = await handler(frame, context)
        frames.push(hex(frame), hex(response))
        return response
      }),
  }
  const handlers = exchanges.map(([api, , response]) => handle(api, () => response))
  await using listener = await serveRpc({ transport, address: 'host:1', handlers })
  await using client = rpcClient({
    clock: systemClock,
    random: systemRandom,
    transport,
    address: listener.address,
  })
  for (const [api, request] of exchanges) await client.request(api, request)
  // The first exchange is that of the versions.
  return frames.slice(2)
}
