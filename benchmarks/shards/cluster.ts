import { randomBytes } from 'node:crypto'
import { join } from 'node:path'
import { silentLogger } from '@quorate/base'
import { freeAddress } from '@quorate/base/testing'
import { controller } from '@quorate/controller'
import { connectShards } from '@quorate/shards'
import { openStore } from '@quorate/store'
import { Process } from '@quorate/testkit'
import { tcp } from '@quorate/transport-tcp'
import type { Site } from '../distance/systems.ts'
import { closedLoop } from '../quorum/closed-loop.ts'
import type { Load } from '../quorum/protocol.ts'
import type { ServerTask } from './server.ts'

/** Starts three servers with one shard. The controller and the client run in this process. @returns a function that runs a load */
export async function startShard({
  directory,
  stack,
  route,
}: Site): Promise<(load: Load) => ReturnType<typeof closedLoop>> {
  const peers = { 1: await freeAddress() }
  const voter = stack.use(
    await openStore(controller, { id: 1, peers, path: join(directory, 'controller'), logger: silentLogger }),
  )
  await voter.execute.beginCluster({ clusterId: 'benchmark' })
  const direct = new Map<string, string>()
  for (const id of [11, 12, 13]) {
    const listen = await freeAddress()
    const advertised = await route(listen)
    direct.set(advertised, listen)
    const home = join(directory, `server-${id}`)
    const task: ServerTask = { id, peers, listen, advertised, path: join(home, 'data') }
    await stack.use(new Process(join(import.meta.dirname, 'server.ts'), home, { task })).start()
  }
  const configs = [{ name: 'min.insync.replicas', value: '2' }]
  await voter.execute.createTopics({
    topics: [{ name: 'values', numPartitions: 1, replicationFactor: 3, configs }],
  })
  const transport = tcp()
  const client = stack.use(
    connectShards({
      servers: [...direct.keys()],
      // Like etcd's, this client bypasses the proxy.
      transport: {
        ...transport,
        connect: (address, options) => transport.connect(direct.get(address)!, options),
      },
    }),
  )
  const shard = { topicName: 'values', partitionId: 0 }
  return (load) => {
    const text = randomBytes(load.valueBytes / 2).toString('hex')
    let count = 0
    return closedLoop(load, () => {
      const id = `key-${count++ % load.inFlight}`
      return load.reads === true ? client.read(shard, { id }) : client.write(shard, { id, text })
    })
  }
}
