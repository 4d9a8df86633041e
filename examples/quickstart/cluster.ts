import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { freeAddress, freePort } from '@quorate/base/testing'
import { formatDirectory, randomId } from '@quorate/server'
import type { KafkaConfig } from 'kafkajs'
import { startNode, type NodeProcess } from './node-process.ts'
import { protect, type Security } from './security.ts'

/** Milliseconds without a heartbeat until a broker is fenced. The default is 9,000; this keeps the demo short. */
export const sessionTimeoutMs = 3000

const heartbeatIntervalMs = 500
const controllerIds: readonly number[] = [1, 2, 3]
const brokerIds: readonly number[] = [4, 5, 6]
const spareId = 7

/** One of the nodes. */
interface Member {
  readonly id: number
  readonly role: 'controller' | 'broker'
  readonly address: string
}

/** Three controllers and three brokers, each a process with a directory of its own. */
export interface Cluster {
  readonly clusterId: string
  /** Holds the config files, the data directories and the output of the nodes. */
  readonly directory: string
  /** The file for `--command-config`, if clients must authenticate. */
  readonly commandConfig: string | undefined
  /** The Kafka listeners, in the order of `brokers`. */
  readonly kafkaAddresses: readonly string[]
  readonly kafkaSecurity: Pick<KafkaConfig, 'sasl' | 'ssl'>
  /** The web console of the first controller. */
  readonly consoleUrl: string
  /** How to log in to it, if it has a login. */
  readonly consoleLogin: string | undefined
  readonly members: readonly Member[]
  readonly controllers: readonly Member[]
  readonly brokers: readonly Member[]
  /** A controller that has a config file, but has not been formatted or added. */
  readonly spare: Member
  configOf(id: number): string
  /** Starts the process of a node. @returns when the node is ready; for a broker, when it is unfenced */
  start(id: number): Promise<void>
  /** The process of a node that was started last. */
  process(id: number): NodeProcess
  /** Deletes a node's data directory. Its process must have ended. */
  loseDisk(id: number): Promise<void>
  /** Kills all running nodes and waits until they have exited. */
  killAll(): Promise<void>
  /** Removes the directory. */
  remove(): Promise<void>
}

/** Writes six config files and formats six data directories in a new temporary directory. Starts nothing. */
export async function createCluster(security: Security): Promise<Cluster> {
  const directory = await mkdtemp(join(tmpdir(), 'quorate-'))
  const clusterId = randomId()
  const ids = [...controllerIds, ...brokerIds]
  const ports = await Promise.all(Array.from({ length: ids.length + 1 }, freePort))
  const members = ids.map((id, index): Member => {
    const role = controllerIds.includes(id) ? 'controller' : 'broker'
    return { id, role, address: `127.0.0.1:${ports[index]}` }
  })
  const controllers = members.filter(({ role }) => role === 'controller')
  const brokers = members.filter(({ role }) => role === 'broker')
  const spare: Member = { id: spareId, role: 'controller', address: `127.0.0.1:${ports.at(-1)}` }
  const homeOf = (id: number): string => join(directory, `node-${id}`)
  const configOf = (id: number): string => join(homeOf(id), 'node.yaml')
  const protection = await protect(security, directory, [...ids, spareId])
  const { users, commandConfig, kafkaSecurity } = protection
  const kafkaAddresses = await Promise.all(brokers.map(freeAddress))
  const consolePort = await freePort()
  const configure = async (member: Member, voters: readonly Member[]): Promise<void> => {
    await mkdir(homeOf(member.id))
    const kafkaAddress = kafkaAddresses[brokers.indexOf(member)]
    const kafka = kafkaAddress === undefined ? '' : kafkaText(kafkaAddress, protection.listenerLines)
    const http = member === controllers[0] ? `http: { port: ${consolePort} }\n` : ''
    const rest = (protection.configText + kafka + http).replaceAll('NODE', String(member.id))
    await writeFile(configOf(member.id), configText(member, clusterId, voters) + rest)
  }
  await configure(spare, [...controllers, spare])
  await Promise.all(
    members.map(async (member) => {
      await configure(member, controllers)
      const data = join(homeOf(member.id), 'data')
      await formatDirectory({ directory: data, clusterId, nodeId: member.id, users })
    }),
  )

  const processes = new Map<number, NodeProcess>()
  const processOf = (id: number): NodeProcess => {
    const known = processes.get(id)
    if (known === undefined) throw new Error(`node ${id} was never started`)
    return known
  }
  return {
    clusterId,
    directory,
    commandConfig,
    kafkaAddresses,
    kafkaSecurity,
    consoleUrl: `${security === 'none' ? 'http' : 'https'}://127.0.0.1:${consolePort}/`,
    consoleLogin: protection.consoleLogin,
    members,
    controllers,
    brokers,
    spare,
    configOf,
    loseDisk: (id) => rm(join(homeOf(id), 'data'), { recursive: true }),
    start(id) {
      processes.set(id, startNode(configOf(id), join(homeOf(id), 'node.log')))
      return processOf(id).ready
    },
    process: processOf,
    async killAll() {
      const running = [...processes.values()].filter((node) => node.running)
      for (const node of running) node.kill('SIGKILL')
      await Promise.all(running.map((node) => node.exited))
    },
    remove: () => rm(directory, { recursive: true, force: true }),
  }
}

function kafkaText(address: string, securityLines: readonly string[]): string {
  return `kafka:
  offsetsTopicPartitions: 3
  groupInitialRebalanceDelayMs: 0
  listeners:
    - name: CLIENT
      host: 127.0.0.1
      port: ${address.slice(address.lastIndexOf(':') + 1)}
${securityLines.map((line) => `      ${line}\n`).join('')}`
}

function configText(
  { id, role, address }: Member,
  clusterId: string,
  controllers: readonly Member[],
): string {
  const voters = controllers.map((voter) => `  - { id: ${voter.id}, address: "${voter.address}" }`)
  return `nodeId: ${id}
roles: [${role}]
clusterId: ${clusterId}
dataDirectory: data
listener:
  host: 127.0.0.1
  port: ${address.slice(address.lastIndexOf(':') + 1)}
controllers:
${voters.join('\n')}
# The default is 9000: a shorter timeout keeps the demo short.
sessionTimeoutMs: ${sessionTimeoutMs}
heartbeatIntervalMs: ${heartbeatIntervalMs}
`
}
