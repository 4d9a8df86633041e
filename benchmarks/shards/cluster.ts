import { join } from 'node:path'
import { freeAddress } from '@quorate/base/testing'
import { Process } from '@quorate/testkit'
import type { Site } from '../distance/systems.ts'
import { onCheckout } from '../report/checkout.ts'
import type { ClientOperations, ClientTask } from './client.ts'
import type { ServerTask } from './server.ts'

/** What a cluster runs. */
export interface Setup {
  /** Of a definition. Without it, the servers have one shard on the example's storage. */
  readonly shards?: number | undefined
  /** The definition is the one with events. */
  readonly hasEvents?: boolean | undefined
  /** The installed checkout whose packages the processes use. @default this one */
  readonly checkout?: string | undefined
  /** The site's delay lies before the client, and not between the servers. */
  readonly isClientDistant?: boolean | undefined
}

export interface Cluster {
  readonly client: Process<ClientOperations, ClientTask>
  /** Of the client and the servers. */
  readonly pids: readonly number[]
  readonly servers: readonly string[]
}

/** Starts three servers, and a process with the controller and the clients. */
export async function startCluster(
  { directory, stack, route }: Site,
  { shards, hasEvents, checkout, isClientDistant = false }: Setup,
): Promise<Cluster> {
  const peers = { 1: await freeAddress() }
  const execArgv = checkout === undefined ? [] : onCheckout(checkout)
  const routes: Record<string, string> = {}
  const servers = await Array.fromAsync([11, 12, 13], async (id) => {
    const listen = await freeAddress()
    const distant = await route(listen)
    const advertised = isClientDistant ? listen : distant
    routes[advertised] = isClientDistant ? distant : listen
    const home = join(directory, `server-${id}`)
    const task: ServerTask = { id, peers, listen, advertised, shards, hasEvents, path: join(home, 'data') }
    return stack.use(new Process(join(import.meta.dirname, 'server.ts'), home, { task, execArgv }))
  })
  const home = join(directory, 'client')
  const task = { peers, routes, shards, path: join(home, 'data') }
  const client: Cluster['client'] = stack.use(
    new Process(join(import.meta.dirname, 'client.ts'), home, { task, execArgv }),
  )
  await client.start()
  await Promise.all(servers.map((server) => server.start()))
  await client.call('createTopic')
  return { client, pids: [client, ...servers].map(({ pid }) => pid), servers: Object.keys(routes) }
}
