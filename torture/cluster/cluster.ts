import { execFile } from 'node:child_process'
import { mkdir, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { promisify } from 'node:util'
import { freePort } from '@quorate/base/testing'
import { type Controller, controller } from '@quorate/controller'
import { type Config, formatDirectory } from '@quorate/server'
import { connectStore, type StoreClient } from '@quorate/store'
import { Network, nodeFor, type Place } from '@quorate/testkit'
import { tcp } from '@quorate/transport-tcp'
import { Node } from './node.ts'

/** The `quorate` command of this checkout. */
export const currentBin = fileURLToPath(import.meta.resolve('@quorate/server/bin'))

/** A program outside of the cluster that has its controllers do something. */
export type Client = StoreClient<Controller>

/** What a cluster is made of. */
export interface ClusterOptions {
  /** Takes the data of the nodes, and what they print. */
  readonly directory: string
  /** @default 3 */
  readonly controllers?: number
  /** @default 3 */
  readonly brokers?: number
  /** Whether what goes from node to node can be cut. Who takes a link is refused a little later when the other one ends. @default false */
  readonly hasLinks?: boolean
  /** The file of the `quorate` command that formats and runs the nodes. @default this checkout's */
  readonly bin?: string
  /** Whether brokers serve Kafka clients. @default false */
  readonly hasKafka?: boolean
  /** Times that all nodes are given. */
  readonly times?: Partial<
    Pick<Config, 'sessionTimeoutMs' | 'heartbeatIntervalMs' | 'initialRegistrationTimeoutMs'>
  >
  /** Where the standard output of a node goes, which is its log. @default a file */
  readonly stdout?: (id: number) => number | 'pipe'
  /** Called when a node exits unexpectedly. */
  readonly onCrash?: (node: Node) => void
}

/** Controllers 1, 2 and so on, and brokers 11, 12 and so on, each a process that runs `quorate start` on a disk of its own. */
export class Cluster implements AsyncDisposable {
  readonly clusterId = 'torture'
  readonly controllers: readonly Node[]
  readonly brokers: readonly Node[]
  /** What nodes take to reach controllers, if they have links. Clients take other ways. */
  readonly network: Network
  readonly #clients: Client[] = []

  private constructor(network: Network, controllers: readonly Node[], brokers: readonly Node[]) {
    this.network = network
    this.controllers = controllers
    this.brokers = brokers
  }

  /** Formats the disks. Nothing runs yet. */
  static async make(options: ClusterOptions): Promise<Cluster> {
    const { controllers: voters = 3, brokers = 3 } = options
    const network = new Network()
    const places = (count: number, first: number): Promise<readonly Place[]> =>
      Promise.all(
        Array.from({ length: count }, async (_, index) => ({ id: first + index, port: await freePort() })),
      )
    const controllerPlaces = await places(voters, 1)
    const node = (role: Node['role']) => (place: Place) =>
      makeNode(place, role, controllerPlaces, network, options)
    return new Cluster(
      network,
      await Promise.all(controllerPlaces.map(node('controller'))),
      await Promise.all((await places(brokers, 11)).map(node('broker'))),
    )
  }

  /** Makes a cluster, and waits until every node does its part. */
  static async start(options: ClusterOptions): Promise<Cluster> {
    const cluster = await Cluster.make(options)
    try {
      await Promise.all(cluster.nodes.map((node) => node.start()))
      return cluster
    } catch (error) {
      await cluster[Symbol.asyncDispose]()
      throw error
    }
  }

  get nodes(): readonly Node[] {
    return [...this.controllers, ...this.brokers]
  }

  /** @param commandTimeoutMs - @default that of stores */
  client(commandTimeoutMs?: number): Client {
    const transport = tcp()
    const client = connectStore(controller, {
      peers: this.controllers.map(({ address }) => address),
      // A controller says how it reaches the active one: by a link of its own.
      transport: {
        ...transport,
        connect: (address, how) => transport.connect(this.network.placeOf(address), how),
      },
      ...(commandTimeoutMs === undefined ? {} : { commandTimeoutMs }),
    })
    this.#clients.push(client)
    return client
  }

  /** The controller that is active, once there is one that can have others take over. */
  async active(client: Client): Promise<Node> {
    const leader = (await client.members.list()).find(({ isLeader }) => isLeader)
    return this.controllers.find(({ id }) => id === leader?.id) ?? this.active(client)
  }

  /** Kills what still runs. */
  async [Symbol.asyncDispose](): Promise<void> {
    await Promise.all(this.#clients.map((client) => client.close()))
    await Promise.all(this.nodes.map((node) => node.kill('SIGKILL')))
    this.network.close()
  }
}

async function makeNode(
  place: Place,
  role: Node['role'],
  controllers: readonly Place[],
  network: Network,
  { directory, bin = currentBin, hasLinks = false, hasKafka = false, times, stdout, onCrash }: ClusterOptions,
): Promise<Node> {
  const { id, port } = place
  const home = join(directory, `node-${id}`)
  await mkdir(home, { recursive: true })
  const reached = async (to: Place): Promise<{ id: number; address: string }> => {
    const isDirect = to.id === id || !hasLinks
    return {
      id: to.id,
      address: isDirect ? `127.0.0.1:${to.port}` : network.connect(id, to, await freePort()),
    }
  }
  const config: Partial<Config> = {
    nodeId: id,
    roles: [role],
    dataDirectory: 'data',
    listener: { host: '127.0.0.1', port },
    controllers: await Promise.all(controllers.map(reached)),
    ...times,
  }
  const kafkaPort = hasKafka && role === 'broker' ? await freePort() : undefined
  const kafka = kafkaPort && {
    listeners: [{ name: 'CLIENT', host: '127.0.0.1', port: kafkaPort }],
    offsetsTopicPartitions: 4,
  }
  const configPath = join(home, 'node.yaml')
  // JSON is YAML too.
  await writeFile(configPath, JSON.stringify({ ...config, kafka }))
  if (bin === currentBin)
    await formatDirectory({ directory: join(home, 'data'), clusterId: 'torture', nodeId: id })
  else
    await promisify(execFile)(nodeFor(bin), [
      bin,
      'format',
      '--config',
      configPath,
      '--cluster-id',
      'torture',
    ])
  return new Node({
    id,
    role,
    address: `127.0.0.1:${port}`,
    kafkaAddress: kafkaPort === undefined ? undefined : `127.0.0.1:${kafkaPort}`,
    program: {
      file: bin,
      args: ['start', '--config', configPath],
      directory: home,
      ...(stdout && { stdout: stdout(id) }),
    },
    network,
    onCrash: (node) => onCrash?.(node),
  })
}
