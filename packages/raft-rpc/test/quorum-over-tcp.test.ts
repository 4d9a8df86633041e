// Virtual time.
import { join } from 'node:path'
import { freeAddress } from '@quorate/base/testing'
import { createLog, type Log, openLog } from '@quorate/log'
import { until } from '@quorate/testkit'
import { type Api, handle, type RpcClient, rpcClient, serveRpc, type RpcServer } from '@quorate/transport'
import { systemClock, systemRandom } from '@quorate/base'
import { tcp } from '@quorate/transport-tcp'
import t from 'tap'
import { openRaft, type RaftNode } from '@quorate/raft'
import { rpcTransport, type RpcRaftTransport } from '../src/rpc-transport.ts'

const transport = tcp()
const ids = [1, 2, 3]

/** A node on LevelDB and TCP. Its address is known before it runs, and stays the same over restarts. */
class DiskNode {
  readonly id: number
  address = '127.0.0.1:0'
  applied: string[] = []
  /** Whether it knows the current versions of the APIs, or only version 0. */
  isUpgraded = false
  /** The versions in which it was asked since it started. */
  readonly versions = new Set<number>()
  /** The APIs that it was called on in a version older than the current one. */
  outdated: string[] = []
  raft!: RaftNode
  #handlers!: RpcRaftTransport
  #server: RpcServer | undefined
  #log!: Log
  readonly #directory: string

  constructor(id: number, directory: string) {
    this.id = id
    this.#directory = join(directory, String(id))
  }

  /** Gives it a log and an address. */
  async reserve(): Promise<void> {
    await createLog({ path: this.#directory })
    this.address = await freeAddress()
  }

  async start(peers: ReadonlyMap<number, string>): Promise<void> {
    this.applied = []
    this.versions.clear()
    this.outdated = []
    this.#log = await openLog({ path: this.#directory })
    this.#handlers = rpcTransport({
      peers,
      connect: (address) => this.#connect(address),
    })
    this.#server = await serveRpc({
      transport,
      address: this.address,
      handlers: this.#handlers.handlers.map(({ api, handler }) =>
        handle(this.#known(api), (request, context) => {
          this.versions.add(context.version)
          if (context.version < api.versions.length - 1) this.outdated.push(api.name)
          return handler(request, context)
        }),
      ),
    })
    this.raft = openRaft({
      id: this.id,
      directoryId: `d${this.id}`,
      clusterId: 'c',
      voters: ids,
      log: this.#log,
      transport: this.#handlers,
      stateMachine: {
        apply: (batches) => {
          const data = batches.filter(({ attributes }) => attributes === 0)
          this.applied.push(...data.map(({ payload }) => new TextDecoder().decode(payload)))
        },
        leadership: () => undefined,
      },
    })
  }

  async stop(): Promise<void> {
    await this.raft.close()
    await this.#server?.close()
    await this.#handlers.close()
    await this.#log.close()
  }

  #connect(address: string): RpcClient {
    const client = rpcClient({ transport, address, clock: systemClock, random: systemRandom })
    const request = client.request.bind(client)
    client.request = (api, body, options) => request(this.#known(api), body, options)
    return client
  }

  #known<Asked, Answer>(api: Api<Asked, Answer>): Api<Asked, Answer> {
    return this.isUpgraded ? api : { ...api, versions: api.versions.slice(0, 1) }
  }
}

t.test(
  'three nodes on LevelDB and TCP commit, replace their leader, and find everything on disk again',
  async (t) => {
    const nodes = ids.map((id) => new DiskNode(id, t.testdir()))
    await Promise.all(nodes.map((node) => node.reserve()))
    const peers = new Map(nodes.map((node) => [node.id, node.address]))
    await Promise.all(nodes.map((node) => node.start(peers)))
    const leader = (): DiskNode | undefined => nodes.find((node) => node.raft.status().role === 'leader')

    await until(() => leader() !== undefined)
    const first = leader()!
    first.raft.propose(new TextEncoder().encode('one'))
    await until(() => nodes.every((node) => node.applied.length === 1))

    await first.stop()
    const rest = nodes.filter((node) => node !== first)
    await until(() => rest.some((node) => node.raft.status().role === 'leader'))
    rest.find((node) => node.raft.status().role === 'leader')!.raft.propose(new TextEncoder().encode('two'))
    await until(() => rest.every((node) => node.applied.length === 2))

    await first.start(peers)
    await until(() => first.applied.length === 2)
    t.same(first.applied, ['one', 'two'], 'the old leader follows and catches up')

    await Promise.all(nodes.map((node) => node.stop()))
    await Promise.all(nodes.map((node) => node.start(peers)))
    await until(() => nodes.every((node) => node.applied.length === 2))
    for (const node of nodes) t.same(node.applied, ['one', 'two'], `node ${node.id}, after all were down`)
    await Promise.all(nodes.map((node) => node.stop()))
  },
)

t.test('nodes are upgraded one by one, and use the newest version that both sides know', async (t) => {
  const nodes = ids.map((id) => new DiskNode(id, t.testdir()))
  await Promise.all(nodes.map((node) => node.reserve()))
  const peers = new Map(nodes.map((node) => [node.id, node.address]))
  await Promise.all(nodes.map((node) => node.start(peers)))
  t.teardown(() => Promise.all(nodes.map((node) => node.stop())))
  const leader = (): DiskNode | undefined => nodes.find((node) => node.raft.status().role === 'leader')
  const used: number[][] = []
  for (const node of nodes) {
    await node.stop()
    node.isUpgraded = true
    await node.start(peers)
    // A leader may lose its epoch before the proposal is committed: the next one is asked too.
    let askedEpoch: number | undefined
    await until(() => {
      const raft = leader()?.raft
      if (raft !== undefined && raft.status().epoch !== askedEpoch) {
        askedEpoch = raft.status().epoch
        raft.propose(Buffer.from(`${node.id} is upgraded`))
      }
      return nodes.every(({ applied }) => applied.includes(`${node.id} is upgraded`))
    })
    used.push([...new Set(nodes.flatMap(({ versions }) => [...versions]))])
  }
  t.same(used[0], [0], 'the first has nobody to use the new version with')
  t.ok(used[2]?.includes(1), 'in the end it is used')
  t.same(nodes[2]?.outdated, [], 'the last never receives an old version')
})
