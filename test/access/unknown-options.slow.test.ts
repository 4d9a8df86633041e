import { s3Bucket } from '@quorate/archive-s3'
import { createDeltaApplier, openBroker, openPartitionStorage } from '@quorate/broker'
import { joinCluster } from '@quorate/coordination'
import { createLog, createLogSet, openLog, openLogSet, openSnapshots } from '@quorate/log'
import { openMonitor } from '@quorate/monitor'
import { openRaft } from '@quorate/raft'
import { rpcTransport } from '@quorate/raft-rpc'
import { openNode } from '@quorate/server'
import { connectShards } from '@quorate/shards'
import {
  advanceStore,
  connectStore,
  createStore,
  openStopped,
  openStore,
  recoverStore,
  restoreStore,
} from '@quorate/store'
import { etcd } from '@quorate/store-etcd'
import { rpcClient, serveRpc } from '@quorate/transport'
import { memoryNetwork } from '@quorate/transport-memory'
import { tcp } from '@quorate/transport-tcp'
import { readdirSync } from 'node:fs'
import t from 'tap'
import { openConsole } from '../../packages/console/src/index.ts'
import { openKafkaServer } from '../../packages/kafka/src/index.ts'
import { startKafka } from '../../packages/server/src/embedded/index.ts'
import type { Any } from '../../packages/store/src/schema/definition/any.ts'

const root = t.testdir()
const path = `${root}/data`
const stray: Any = { stray: 'a1'.repeat(32) }
const listen = '127.0.0.1:0'
const node: Any = { path, id: 1, clusterId: 'c', roles: ['controller', 'broker'], controllers: { 1: listen } }
const cluster = { name: 'a', endpoints: ['127.0.0.1:1'] }

const calls: (() => unknown)[] = [
  ...[
    tcp,
    serveRpc,
    rpcClient,
    memoryNetwork,
    rpcTransport,
    openRaft,
    openBroker,
    createDeltaApplier,
    openPartitionStorage,
    openKafkaServer,
    openConsole,
    openMonitor,
    openNode,
    startKafka,
    connectShards,
    createStore,
    recoverStore,
  ].map((open: Any) => Object.assign(() => open(stray), { toString: () => open.name })),
  ...[createLog, createLogSet, openLog, openLogSet].map((open) =>
    Object.assign(() => open({ path, ...stray }), { toString: () => open.name }),
  ),
  () => openSnapshots({ directory: path, ...stray }),
  () =>
    s3Bucket({
      url: 'http://127.0.0.1:1/a',
      credentials: { accessKeyId: 'a', secretAccessKey: 'a' },
      ...stray,
    }),
  () => openStore({}, { path, ...stray }),
  () => openStore({}, { path, clientListeners: [{ listen, ...stray }] }),
  () => openStore({}, { path, id: 1, peers: { 1: listen }, raft: stray }),
  () => connectStore({}, { peers: [listen], ...stray }),
  () => openStopped({}, { path, ...stray }),
  () => restoreStore({}, `${root}/backup`, { path }, stray),
  () => advanceStore({}, { path }, stray),
  () => joinCluster({ path, ...stray }),
  () => joinCluster({ store: { barrier() {} }, ...stray }),
  () => etcd({ ...cluster, ...stray }),
  () => etcd({ ...cluster, tls: stray }),
  () => etcd({ ...cluster, user: { name: 'a', password: 'a', ...stray } }),
  () => openMonitor({ port: 0, tls: { credentials: {}, ...stray } }),
  () => openNode({ ...node, http: { port: 0, ...stray } }),
  () => openNode({ ...node, http: { port: 0, tls: stray } }),
  () => openNode({ ...node, kafka: { listeners: [], ...stray } }),
  () => openNode({ ...node, authorizer: stray }),
  () => openMonitor({ port: 0, tls: { credentials: stray } }),
  () => tcp().listen(listen, async (frame) => frame, stray),
  () => tcp().connect('127.0.0.1:1', stray),
  () => openNode({ ...node, clientListeners: [{ listen, ...stray }] }),
]

t.test('a function that opens, serves or connects names an unknown option, and does nothing', async (t) => {
  for (const call of calls) {
    const outcome = await Promise.try(call).then(
      () => 'accepted',
      (error: Error) => error.message,
    )
    t.match(outcome, /stray/, String(call))
    t.notMatch(outcome, /a1a1/)
  }
  t.same(readdirSync(root), [])
})

t.test(
  'a server refuses a rule that lies in its authentication, and accepts its other members',
  async (t) => {
    const options = { transport: tcp(), address: listen, handlers: [] }
    const authentication = { identify: () => 'User:a', users: new Map() }
    await t.resolves(serveRpc({ ...options, authentication }).then((server) => server.close()))
    const misplaced = { ...authentication, isAllowed: () => false }
    await t.rejects(
      serveRpc({ ...options, authentication: misplaced }),
      /`authentication.isAllowed` has no effect/,
    )
  },
)
