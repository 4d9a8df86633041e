// Virtual time.
// Own process: it changes the environment.
import { inspect } from 'node:util'
import { silentLogger, sleep, systemClock } from '@quorate/base'
import { freeAddress } from '@quorate/base/testing'
import { controller } from '@quorate/controller'
import { joinCluster } from '@quorate/coordination'
import { connectDefinition, defineShards, serveDefinition, shardCommand, shardTable } from '@quorate/shards'
import { command, connectStore, openStore, table } from '@quorate/store'
import { makeAuthority } from '@quorate/testkit/authority'
import { tcp } from '@quorate/transport-tcp'
import t from 'tap'
import { z } from 'zod'
import { run } from '../../packages/server/test/cli/quorate.ts'
import type { Any } from '../../packages/store/src/schema/definition/any.ts'

// Virtual time would pass while `tcp()` loads this module.
await import('../../packages/transport-tcp/src/secret/derive.ts')

const [first, second] = ['a1'.repeat(32), 'b2'.repeat(32)]
const notes = table(1, { n: z.int() }, { key: 'n' })
const definition = { notes, write: command({ notes }, notes.fields, (tx, note) => tx.notes.set(note)) }
const transportOf = (secret: string) => ({ transport: tcp({ secret, logger: silentLogger }) })
const peers = { 1: await freeAddress(), 2: await freeAddress(), 3: await freeAddress() }

t.test('a quorum moves to a secret and rotates it, and no write fails', async (t) => {
  const path = t.testdir()
  const open = (id: number, secret: string) =>
    openStore(definition, { id, peers, path: `${path}/${id}`, logger: silentLogger, ...transportOf(secret) })
  const nodes = await Promise.all([1, 2, 3].map((id) => open(id, 'none')))
  t.teardown(() => Promise.all(nodes.map((node) => node.close())))
  let count = 0
  for (const [list, ofClient] of [
    [`none,${first}`, 'none'],
    [`${first},none`, 'none'],
    [first, first],
    [`${first},${second}`, first],
    [`${second},${first}`, first],
    [second, second],
  ] as const) {
    await using client = connectStore(definition, { peers, ...transportOf(ofClient) })
    const restarted = new AbortController()
    const writing = (async () => {
      for (; !restarted.signal.aborted; await sleep(systemClock, 20))
        await client.execute.write({ n: count++ })
    })()
    for (const [index, node] of nodes.entries()) {
      await node.close()
      nodes[index] = await open(index + 1, list)
      await nodes[index].barrier()
      await sleep(systemClock, 100)
    }
    restarted.abort()
    await writing
  }
  await nodes[0]!.barrier()
  t.ok(count > 50)
  t.equal([...nodes[0]!.image.notes].length, count)
  t.notMatch(inspect([await nodes[0]!.status(), nodes[0]], { depth: 9 }), /a1a1|b2b2/)

  for (const secret of ['none', first]) {
    await using stranger = connectStore(definition, { peers, logger: silentLogger, ...transportOf(secret) })
    const startedMs = performance.now()
    const untrusted = { cause: { code: 'TRANSPORT_UNTRUSTED' }, message: /secret/ }
    await t.rejects(stranger.execute.write({ n: -1 }), { ...untrusted, code: 'STORE_NO_LEADER' })
    for (const read of [(): Promise<object> => stranger.view(), () => stranger.status()])
      await t.rejects(read(), { ...untrusted, code: 'STORE_UNREACHABLE' })
    t.ok(performance.now() - startedMs < 1_000, 'it learns the cause at once')
  }
  for (const args of [
    ['store', 'status'],
    ['store', 'rows', 'notes'],
    ['store', 'purge'],
    ['topics', 'create', 'a'],
    ['quorum', 'transfer'],
  ]) {
    const startedMs = performance.now()
    const { code, stdout, stderr } = await run([...args, '--bootstrap', peers[1]])
    t.ok(code !== 0 && performance.now() - startedMs < 2_000, args.join(' '))
    t.match(stdout + stderr, /TRANSPORT_UNTRUSTED.*QUORATE_SECRET/, args.join(' '))
  }
})

t.test('work that keeps trying warns of a wrong secret at once', async (t) => {
  const one = { peers: { 1: peers[1] } }
  await using _ = await openStore(definition, {
    ...one,
    id: 1,
    path: t.testdir(),
    history: 'permanent',
    ...transportOf(first),
  })
  const works: Record<string, (options: Any) => Promise<AsyncDisposable>> = {
    observer: (options) => openStore(definition, options),
    coordination: (options) => joinCluster(options),
  }
  for (const [name, begin] of Object.entries<(client: Any) => Promise<unknown>>({
    subscribe: (client) => Array.fromAsync(client.subscribe()),
    changes: (client) => Array.fromAsync(client.changes({ tables: ['notes'] })),
    consume: (client) => client.consume('a', {}, () => undefined),
  }))
    works[name] = async (options) => {
      const client = connectStore(definition, options)
      begin(client).catch(() => undefined)
      return client
    }
  for (const [name, work] of Object.entries(works)) {
    const warnings: string[] = []
    const warn = ({ code }: Any, message: string) => void (code && warnings.push(message))
    await using _ = await work({ ...one, logger: { ...silentLogger, warn }, ...transportOf(second) })
    await sleep(systemClock, 2_000)
    t.match(warnings.join(), /another secret/, name)
  }
  await using cluster = await joinCluster({ ...one, logger: silentLogger, ...transportOf(second) })
  await t.rejects(
    cluster.lock('a', () => undefined),
    { code: 'COORDINATION_UNREACHABLE', message: /another secret/ },
  )
})

t.test(
  "a client keeps trying after a refused certificate, which may be one node's behind a balancer",
  async (t) => {
    const [right, wrong] = await Array.fromAsync(['Right', 'Wrong'], async (name) =>
      (await makeAuthority(name)).issue({ name: 'node' }),
    )
    let handshakes = 0
    const foreign = { ...wrong!, authorities: right!.authorities }
    const credentials = () => (handshakes-- > 0 ? foreign : right!)
    const clientListeners = [
      { listen: peers[1], transport: tcp({ tls: { credentials }, logger: silentLogger }) },
    ]
    await using _ = await openStore(definition, { path: t.testdir(), clientListeners })
    handshakes = 2
    await using client = connectStore(definition, {
      peers: [peers[1]],
      transport: tcp({ tls: { credentials: right! } }),
    })
    await t.resolves(client.execute.write({ n: 1 }))
    t.ok(handshakes < 0)
  },
)

t.test('the variable protects shard servers, and a client without it learns the cause', async (t) => {
  process.env['QUORATE_SECRET'] = first
  t.teardown(() => delete process.env['QUORATE_SECRET'])
  const texts = shardTable('texts', z.string())
  const put = shardCommand({ texts }, {}, (tx, _, { key }) => tx.texts.set(key, key))
  const shards = defineShards({ name: 'texts', shards: 1, commands: { put }, queries: {} })
  const [path, listen] = [t.testdir(), await freeAddress()]
  await using store = await openStore(controller, {
    id: 1,
    peers: { 1: peers[1] },
    path: `${path}/controller`,
  })
  await store.execute.beginCluster({ clusterId: 'c' })
  await using server = await serveDefinition(shards, { id: 11, store, listen, path: `${path}/server` })
  await server.broker.ready()
  await store.execute.createTopics({ topics: [{ ...shards.topic, replicationFactor: 1 }] })
  await using client = connectDefinition(shards, { servers: [listen] })
  await t.resolves(client.execute.put('a', {}))
  for (const secret of ['none', second]) {
    await using stranger = connectDefinition(shards, { servers: [listen], ...transportOf(secret) })
    const startedMs = performance.now()
    await t.rejects(stranger.execute.put('b', {}), { code: 'SHARD_NOT_AUTHORIZED', message: /secret/ })
    t.ok(performance.now() - startedMs < 1_000)
  }
})
