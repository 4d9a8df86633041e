import { randomBytes } from 'node:crypto'
import { join } from 'node:path'
import { silentLogger } from '@quorate/base'
import { freeAddress } from '@quorate/base/testing'
import { controller } from '@quorate/controller'
import { connectDefinition, connectShards, type ConnectShardsOptions } from '@quorate/shards'
import { openStore } from '@quorate/store'
import { Process } from '@quorate/testkit'
import { tcp } from '@quorate/transport-tcp'
import type { Site } from '../distance/systems.ts'
import { closedLoop } from '../quorum/closed-loop.ts'
import type { Load } from '../quorum/protocol.ts'
import { valuesIn } from './definition.ts'
import type { ServerTask } from './server.ts'

/** A receipt lasts this long, and a minute. */
export const timeoutMs = 5_000

/**
 * Starts three servers. The controller and the client run in this process.
 *
 * @param shards - of a definition. Without it, the servers have one shard on the example's storage
 * @returns a function that runs a load, with the process ids and addresses of the servers
 */
export async function startShard(
  { directory, stack, route }: Site,
  shards?: number,
): Promise<
  ((load: Load) => ReturnType<typeof closedLoop>) & {
    readonly pids: readonly number[]
    readonly servers: readonly string[]
  }
> {
  const peers = { 1: await freeAddress() }
  const voter = stack.use(
    await openStore(controller, { id: 1, peers, path: join(directory, 'controller'), logger: silentLogger }),
  )
  await voter.execute.beginCluster({ clusterId: 'benchmark' })
  const pids: number[] = []
  const direct = new Map<string, string>()
  for (const id of [11, 12, 13]) {
    const listen = await freeAddress()
    const advertised = await route(listen)
    direct.set(advertised, listen)
    const home = join(directory, `server-${id}`)
    const task: ServerTask = { id, peers, listen, advertised, shards, path: join(home, 'data') }
    const server = stack.use(new Process(join(import.meta.dirname, 'server.ts'), home, { task }))
    await server.start()
    pids.push(server.pid)
  }
  const configs = [{ name: 'min.insync.replicas', value: '2' }]
  await voter.execute.createTopics({
    topics: [{ name: 'values', numPartitions: shards ?? 1, replicationFactor: 3, configs }],
  })
  const transport = tcp()
  const options: ConnectShardsOptions = {
    servers: [...direct.keys()],
    timeoutMs,
    // Like etcd's, this client bypasses the proxy.
    transport: { ...transport, connect: (address, how) => transport.connect(direct.get(address)!, how) },
  }
  const plain = stack.use(connectShards(options))
  const typed = shards === undefined ? undefined : stack.use(connectDefinition(valuesIn(shards), options))
  const shard = { topicName: 'values', partitionId: 0 }
  const run = (load: Load): ReturnType<typeof closedLoop> => {
    const text = randomBytes(load.valueBytes / 2).toString('hex')
    let count = 0
    return closedLoop(load, () => {
      const id = `key-${count++ % load.inFlight}`
      if (typed !== undefined)
        return load.reads === true ? typed.read.get(id) : typed.execute.put(id, { text })
      return load.reads === true ? plain.read(shard, { id }) : plain.write(shard, { id, text })
    })
  }
  return Object.assign(run, { pids, servers: options.servers })
}
