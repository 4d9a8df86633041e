import { once } from 'node:events'
import { Agent, type IncomingMessage, request } from 'node:http'
import { join } from 'node:path'
import { json } from 'node:stream/consumers'
import { freeAddress } from '@quorate/base/testing'
import { eventually, launch, Process, terminate } from '@quorate/testkit'
import type { NodeOperations, NodeTask } from './store-node.ts'

/** Three processes that reach each other through the proxy. The client reaches each of them directly. */
export interface System {
  readonly pids: readonly number[]
  leaderIndex(): Promise<number>
  write(index: number, key: number): Promise<unknown>
  /** A linearizable read. */
  read(index: number, key: number): Promise<unknown>
}

/** Where a system runs. */
export interface Site {
  readonly directory: string
  /** Returns the distant address of a listener. */
  readonly route: (address: string) => Promise<string>
  /** Ends the processes. */
  readonly stack: AsyncDisposableStack
  /** How long a follower waits for its leader. etcd then also gets pre-votes, as a store has. @default each system's own */
  readonly timeoutMs?: number
}

const value = 'v'.repeat(100)
const agent = new Agent({ keepAlive: true })

export async function startStore(site: Site, pipelinesFetches: boolean): Promise<System> {
  const places = await placesAt(site)
  const peers = Object.fromEntries(places.map(({ id, distant }) => [id, distant]))
  const nodes = places.map(({ id, listen, http }) => {
    const home = join(site.directory, `${pipelinesFetches ? 'pipelined' : 'default'}-${id}`)
    const task = {
      id,
      path: join(home, 'data'),
      listen,
      peers,
      http,
      raft: { pipelinesFetches, ...(site.timeoutMs && { fetchTimeoutMs: site.timeoutMs }) },
    }
    return site.stack.use(
      new Process<NodeOperations, NodeTask>(join(import.meta.dirname, 'store-node.ts'), home, { task }),
    )
  })
  await Promise.all(nodes.map((node) => node.start()))
  return {
    pids: nodes.map(({ pid }) => pid),
    leaderIndex: async () => (await Promise.all(nodes.map((node) => node.call('isLeader')))).indexOf(true),
    write: (index, key) => post(`${places[index]!.http}/put`, { key, value }),
    read: (index, key) => post(`${places[index]!.http}/get`, { key }),
  }
}

/** `addresses` are those for clients. */
export async function startEtcd(
  site: Site,
  program: string,
): Promise<System & { readonly addresses: string[] }> {
  const places = await placesAt(site)
  const pids = places.map(({ id, listen, distant, http }) => {
    const options = {
      name: `m${id}`,
      'data-dir': join(site.directory, `etcd-${id}`),
      'listen-client-urls': `http://${http}`,
      'advertise-client-urls': `http://${http}`,
      'listen-peer-urls': `http://${listen}`,
      'initial-advertise-peer-urls': `http://${distant}`,
      'initial-cluster': places.map((place) => `m${place.id}=http://${place.distant}`).join(','),
      ...(site.timeoutMs && { 'election-timeout': site.timeoutMs, 'pre-vote': true }),
    }
    const flags = Object.entries(options).map(([name, setting]) => `--${name}=${setting}`)
    const member = launch([program, ...flags], { stdio: 'ignore' })
    site.stack.defer(() => terminate(member))
    return member.pid!
  })
  const isLeader = async ({ http }: { http: string }): Promise<boolean> => {
    const status = (await post(`${http}/v3/maintenance/status`, {})) as {
      leader: string
      header: { member_id: string }
    }
    return status.leader === status.header.member_id
  }
  const system: System = {
    pids,
    leaderIndex: async () => (await Promise.all(places.map(isLeader))).indexOf(true),
    write: (index, key) =>
      post(`${places[index]!.http}/v3/kv/put`, { key: btoa(`${key}`), value: btoa(value) }),
    read: (index, key) => post(`${places[index]!.http}/v3/kv/range`, { key: btoa(`${key}`) }),
  }
  for (const index of places.keys()) await eventually('etcd accepts a write', () => system.write(index, 0))
  return { ...system, addresses: places.map(({ http }) => http) }
}

function placesAt({ route }: Site) {
  return Promise.all(
    [1, 2, 3].map(async (id) => {
      const listen = await freeAddress()
      return { id, listen, distant: await route(listen), http: await freeAddress() }
    }),
  )
}

async function post(url: string, body: object): Promise<unknown> {
  const sent = request(`http://${url}`, { method: 'POST', agent }).end(JSON.stringify(body))
  const [response] = (await once(sent, 'response')) as [IncomingMessage]
  const result = await json(response)
  if (response.statusCode !== 200) throw new Error(`${url}: ${JSON.stringify(result)}`)
  return result
}
