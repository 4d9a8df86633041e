// Virtual time.
import { setTimeout as sleep } from 'node:timers/promises'
import { silentLogger, systemClock, systemRandom } from '@quorate/base'
import { packValue } from '@quorate/store/internal'
import {
  type Access,
  type Api,
  handle,
  requestNames,
  RpcError,
  rpcClient,
  scramCredential,
  scramLogin,
  scramMechanism,
} from '@quorate/transport'
import t, { type Test } from 'tap'
import { z } from 'zod'
import { shardOf } from '../../src/built-in/definition.ts'
import { defineShards, shardQuery } from '../../src/index.ts'
import {
  type BatchedCall,
  collectApi,
  dropApi,
  executeBatchApi,
  queryBatchApi,
} from '../../src/protocol/batch-apis.ts'
import { executeApi, queryApi } from '../../src/protocol/command-apis.ts'
import { appendShardsApi, confirmApi } from '../../src/protocol/frame-apis.ts'
import { replicationApis } from '../../src/protocol/replication-apis.ts'
import { type ClusterOptions, codeOf, defaultLag, msOf, outcomesOf } from '../support/cluster.ts'
import { commands, queries, Service } from './service.ts'

const definition = defineShards({
  name: 'marks',
  shards: 4,
  commands,
  queries: {
    ...queries,
    large: shardQuery({}, { bytes: z.int() }, (_, { bytes }) => new Uint8Array(bytes)),
    slow: shardQuery({}, { ms: z.int() }, (_, { ms }) => sleep(ms)),
  },
})
const nameOf = requestNames([
  executeApi,
  queryApi,
  executeBatchApi,
  queryBatchApi,
  appendShardsApi,
  confirmApi,
  replicationApis.append,
])
const keys = [0, 1, 2, 3].map((shard) => 'abcdefgh'.split('').find((key) => shardOf(key, 4) === shard)!)
const times = <Result>(length: number, call: (index: number) => Result) =>
  Array.from({ length }, (_, index) => call(index))

/** Server 11 leads all shards, and the client knows that. `counted` returns the requests since its last call. */
async function open(t: Test, options: ClusterOptions = {}, clientOptions = {}) {
  const service = await Service.of(t, definition, {
    ...options,
    server: { ...defaultLag, ...options.server },
  })
  const requests: string[] = []
  service.network.inspect({ label: (sent) => void (nameOf(sent) && requests.push(nameOf(sent)!)) })
  const client = service.typed(definition, clientOptions)
  for (const key of keys) await client.execute.add(key, { by: 0 })
  requests.length = 0
  const counted = () =>
    Object.fromEntries(
      Map.groupBy(requests.splice(0), String)
        .entries()
        .map(([name, all]) => [name, all.length]),
    )
  return { service, client, counted }
}

/** Holds shard 0 in a range. */
async function hang({ service, client }: Awaited<ReturnType<typeof open>>) {
  const hung = Promise.withResolvers<void>()
  service.onRead = () => hung.promise
  const held = client.read.all(keys[0]!)
  await sleep(10)
  return () => (hung.resolve(), held)
}

t.test('the calls of one turn share a request, and their rounds a frame or a question', async (t) => {
  const { client, counted } = await open(t)
  const { signal } = new AbortController()
  const sums = await Promise.all(times(8, (index) => client.execute.add(keys[index % 4]!, {}, { signal })))
  t.strictSame(sums, [1, 1, 1, 1, 2, 2, 2, 2])
  t.hasStrict(counted(), {
    ExecuteShards: 1,
    AppendShards: 2,
    ExecuteShard: undefined,
    AppendGroups: undefined,
  })
  t.strictSame(await Promise.all(keys.map((key) => client.read.count(key))), [2, 2, 2, 2])
  t.hasStrict(counted(), { QueryShards: 1, ConfirmLeader: 2, QueryShard: undefined, AppendGroups: undefined })
  await client.execute.add(keys[0]!)
  t.strictSame(counted(), { ExecuteShard: 1, AppendShards: 2 }, 'a single call goes alone')
})

t.test('each call of a batch has its own outcome', async (t) => {
  const { client } = await open(t)
  const inputs = [{ by: 1 }, { by: -5 }, { by: 'text' }, { by: 2 }]
  const codes = await Promise.all(inputs.map((input) => codeOf(client.execute.add(keys[0]!, input as never))))
  t.strictSame(
    [codes, await client.read.count(keys[0]!)],
    [['ok', 'negative', 'SHARD_INPUT_INVALID', 'ok'], 3],
  )
})

t.test('a batch has at most 256 calls and 64 KiB, and a larger input goes alone', async (t) => {
  const { client, counted } = await open(t)
  await Promise.all(times(600, () => client.execute.add(keys[0]!)))
  t.equal(await client.read.count(keys[0]!), 600)
  t.hasStrict(counted(), { ExecuteShards: 3 })
  const put = (bytes: number) => client.execute.put(keys[1]!, { text: 'x'.repeat(bytes) })
  await Promise.all([30_000, 30_000, 30_000, 30_000, 70_000].map(put))
  t.hasStrict(counted(), { ExecuteShards: 2, ExecuteShard: 1 })
})

t.test('a hung shard does not delay the other calls of its batches', async (t) => {
  const opened = await open(t)
  const { client } = opened
  const others = () =>
    Promise.all(keys.slice(1).flatMap((key) => [client.execute.add(key), client.read.count(key)]))
  const usualMs = await msOf(others)
  const release = await hang(opened)
  const stuck = []
  for (let turn = 0; turn < 5; turn++) {
    stuck.push(client.execute.add(keys[0]!), client.read.count(keys[0]!))
    t.ok((await msOf(others)) < usualMs + 1)
  }
  await sleep(15_000).then(release)
  t.strictSame([await outcomesOf(stuck), await client.read.count(keys[0]!)], [{ ok: 10 }, 5])
})

t.test('a silent follower does not delay the shards that it does not follow', async (t) => {
  const assignments = [[11, 12, 13], ...times(3, () => [11, 12, 14])]
  const { service, client } = await open(t, { ids: [11, 12, 13, 14], assignments })
  const others = () =>
    Promise.all(keys.slice(1).flatMap((key) => [client.execute.add(key), client.read.count(key)]))
  const usualMs = await msOf(others)
  service.network.block('server-13', 'server-11')
  const stuck = []
  for (let turn = 0; turn < 5; turn++) {
    stuck.push(client.execute.add(keys[0]!), client.read.count(keys[0]!))
    t.ok((await msOf(others)) < usualMs + 1)
  }
  t.strictSame([await outcomesOf(stuck), service.partition.isr], [{ ok: 10 }, [11, 12]])
})

t.test('on a distant link, a later result of a batch takes no second round trip', async (t) => {
  const { client } = await open(t, { ids: [11], minimum: 1, network: { latencyMs: 50 } })
  const elapsed = await Promise.all(
    keys.map((key, index) => msOf(() => client.read.slow(key, { ms: 5 * index }))),
  )
  // Without followers, a read takes a barrier.
  t.ok(Math.max(...elapsed) - Math.min(...elapsed) <= 15, String(elapsed))
})

t.test('an abort ends only its own call, which the leader drops if it still waits', async (t) => {
  const opened = await open(t)
  const { client } = opened
  const release = await hang(opened)
  const [early, late] = [new AbortController(), new AbortController()]
  const add = (by: number, signal?: AbortSignal) => codeOf(client.execute.add(keys[0]!, { by }, { signal }))
  const calls = [add(1), add(10, early.signal), add(100, late.signal), add(1_000, late.signal), add(10_000)]
  early.abort()
  await sleep(50)
  late.abort()
  t.strictSame(
    await Promise.all(calls.slice(1, 4)),
    times(3, () => DOMException.ABORT_ERR),
  )
  await sleep(200).then(release)
  t.strictSame([await calls[0], await calls[4], await client.read.count(keys[0]!)], ['ok', 'ok', 10_001])
})

t.test('callers that give up early leave a silent leader', async (t) => {
  const { service, client } = await open(t)
  service.network.block('server-11', 'client')
  await service.lead(12)
  const attempt = () => {
    const caller = new AbortController()
    setTimeout(() => caller.abort(), 100)
    return outcomesOf(times(2, () => client.read.count(keys[0]!, {}, { signal: caller.signal })))
  }
  t.strictSame([await attempt(), await attempt(), await attempt()].at(-1), { ok: 2 })
})

t.test('a leader and a follower of 0.13 get single requests', async (t) => {
  const { service, client, counted } = await open(t)
  const added = new Set([1_108, 1_109, 1_116, 1_117, 1_118, 1_119])
  service.handlerOf = (given) =>
    added.has(given.api.key) ? handle({ ...given.api, key: given.api.key + 9_000 }, given.handler) : given
  const everyShard = async () => {
    const both = () =>
      Promise.all(keys.map((key) => client.execute.add(key))).then(() =>
        Promise.all(keys.map((key) => client.read.count(key))),
      )
    await both()
    counted()
    return both()
  }
  await service.restart(13)
  t.strictSame(await everyShard(), [2, 2, 2, 2])
  t.hasStrict(counted(), { AppendShards: 1, ConfirmLeader: 1, AppendGroups: 8 })
  await service.deploy(definition)
  await service.healed()
  t.strictSame(await everyShard(), [4, 4, 4, 4])
  t.strictSame(counted(), { ExecuteShard: 4, QueryShard: 4, AppendGroups: 16 })
})

const mechanism = 'SCRAM-SHA-512'
const credential = await scramCredential(mechanism, 'secret')
const login = (user: string) => ({ credentials: scramLogin({ user, password: 'secret' }) })
const authentication = { mechanisms: [scramMechanism({ mechanism, credentialOf: () => credential })] }

t.test('isAllowed and the audit log see each call under the name of its single request', async (t) => {
  const seen: string[] = []
  let decide: (access: Access) => boolean = () => true
  const note = (access: unknown, message: string) => {
    const { principal, api, operation } = access as Access
    if (!/Room|Watch/.test(api)) seen.push(`${principal} ${api} ${operation} ${message}`)
  }
  const authorization = {
    isAllowed: (access: Access) => decide(access),
    audit: { ...silentLogger, debug: note, info: note },
  }
  const { client } = await open(
    t,
    { server: { ...login('server'), authentication, authorization } },
    login('user'),
  )
  let count = 0
  decide = ({ api }) => {
    if (api !== 'ExecuteShard')
      return api === 'QueryShard' || !/Shard|Confirm/.test(api) || api === 'LocateShard'
    if (++count === 3) throw new RpcError('SHARD_INPUT_INVALID', 'not now')
    return count !== 2
  }
  seen.length = 0
  const codes = await Promise.all(keys.map((key) => codeOf(client.execute.add(key))))
  t.strictSame(codes, ['ok', 'SHARD_NOT_AUTHORIZED', 'SHARD_INPUT_INVALID', 'ok'])
  const replication = times(2, () => 'User:server AppendGroups clusterAction allowed')
  const written = ['allowed', 'refused', 'allowed'].map(
    (decision) => `User:user ExecuteShard write ${decision}`,
  )
  t.strictSame(seen.splice(0), [...written, ...replication])
  t.strictSame(await Promise.all([0, 3].map((shard) => client.read.count(keys[shard]!))), [1, 1])
  t.strictSame(seen, [...times(2, () => 'User:user QueryShard read allowed'), ...replication])
})

function rawClient(t: Test, service: Service, more = {}) {
  const ports = { clock: systemClock, random: systemRandom, transport: service.network.transport('client') }
  const raw = rpcClient({ ...ports, ...more, address: 'server-11:1' })
  t.teardown(() => raw.close())
  const name = { clientId: '0'.repeat(32), batch: 0 }
  const topic = { topicName: 'marks', topicId: service.partition.topicId, shards: 4 }
  const callOf = (shard: number, query: string, input: object) =>
    [shard, query, keys[shard]!, packValue(input), 0, 0] satisfies BatchedCall
  return { raw, name, topic, callOf }
}

t.test('no other principal collects a batch, or sends a frame or a question', async (t) => {
  const isAllowed = ({ principal, operation }: Access) =>
    operation !== 'clusterAction' || principal === 'User:server'
  const { service } = await open(
    t,
    { server: { ...login('server'), authentication, authorization: { isAllowed } } },
    login('user'),
  )
  const { raw, name, topic, callOf } = rawClient(t, service, login('user'))
  const other = rawClient(t, service, login('other')).raw
  await raw.request(queryBatchApi, {
    ...name,
    ...topic,
    calls: [callOf(0, 'count', {}), callOf(1, 'slow', { ms: 50 })],
  })
  t.strictSame((await other.request(collectApi, name))[0], [])
  t.equal((await raw.request(collectApi, name))[0][0]![0], 1)
  await t.rejects(raw.request(appendShardsApi, []), { code: 'RPC_NOT_AUTHORIZED' })
  await t.rejects(raw.request(confirmApi, null), { code: 'RPC_NOT_AUTHORIZED' })
})

t.test('a malformed or oversized batch is refused whole', async (t) => {
  const { service, client } = await open(t)
  const { raw, name, topic, callOf } = rawClient(t, service)
  const add = callOf(0, 'add', {})
  const large = callOf(0, 'put', { text: 'x'.repeat(40_000) })
  for (const calls of [
    times(257, () => add),
    [add, large, large],
    [add, add.with(0, -1)],
    [add, add.slice(1)],
  ])
    await t.rejects(raw.request(executeBatchApi as Api, { ...name, ...topic, calls }), {
      code: 'RPC_INVALID_REQUEST',
    })
  t.equal(await client.read.count(keys[0]!), 0)
})

t.test('results that nobody collects stop only their own client, and are dropped', async (t) => {
  const limits = { resultBytes: 100_000, waitingBytes: 1_000_000, groupBytes: 10_000 }
  const { service, client } = await open(t, { server: { limits } })
  const { raw, name, topic, callOf } = rawClient(t, service)
  const send = (batch: number, count: number) =>
    raw.request(queryBatchApi, {
      ...name,
      ...topic,
      batch,
      calls: times(count, (index) => callOf(index % 4, 'large', { bytes: 90_000 })),
    })
  t.equal((await send(0, 100))[0].length, 1, 'a response has at most resultBytes')
  await sleep(500)
  t.equal((await send(1, 1))[0][0]![1], 'SHARD_BUSY')
  const large = times(40, (index) => client.read.large(keys[index % 4]!, { bytes: 90_000 }))
  t.strictSame(await outcomesOf(large), { ok: 40 })
  await sleep(60_000)
  t.strictSame((await raw.request(collectApi, name))[0], [])
  t.type((await send(2, 1))[0][0]![1], Uint8Array)
  await send(3, 100).then(() => sleep(500))
  await raw.request(dropApi, { ...name, batch: 3, indexes: times(100, Number) })
  t.type((await send(4, 1))[0][0]![1], Uint8Array, 'a drop frees them at once')
})

t.test('a batch keeps its results for a slow client, also while the server closes', async (t) => {
  const { service } = await open(t)
  const { raw, name, topic, callOf } = rawClient(t, service)
  const calls = [callOf(0, 'count', {}), callOf(1, 'slow', { ms: 50 })]
  await raw.request(queryBatchApi, { ...name, ...topic, calls })
  await sleep(30_000)
  const stopped = msOf(() => service.stop(11))
  await sleep(1_000)
  t.equal((await raw.request(collectApi, name))[0][0]![0], 1)
  t.ok((await stopped) < 1_500, 'the server then closes at once')
})

t.test('a few quick calls do not wait for a slow one, however irregular the link is', async (t) => {
  const { service } = await open(t)
  let delayMs = 0
  const delayed = (send: () => Promise<Uint8Array>) => (delayMs > 0 ? sleep(delayMs).then(send) : send())
  const client = service.typed(definition, {
    transport: service.intercepting(
      'count',
      times(1_000, () => delayed),
    ),
  })
  for (let count = 0; count < 20; count++) {
    delayMs = count === 0 ? 0 : 10
    await Promise.all(keys.map((key) => client.read.count(key)))
  }
  delayMs = 0
  const usualMs = await msOf(() => client.read.count(keys[0]!))
  const slow = Promise.all([1, 2].map((shard) => client.read.slow(keys[shard]!, { ms: 200 })))
  await sleep(1)
  t.ok((await msOf(() => client.read.count(keys[0]!))) < usualMs + 2)
  await slow
})
