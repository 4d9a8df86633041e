import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { silentLogger } from '@quorate/base'
import { closers } from '@quorate/base/internal'
import { freeAddress } from '@quorate/base/testing'
import { memoryPartitionStorage } from '@quorate/broker'
import { OffsetCommit } from '@quorate/kafka-protocol/messages'
import { eventually } from '@quorate/testkit'
import { makeAuthority } from '@quorate/testkit/authority'
import { Kafka, logLevel } from 'kafkajs'
import type { AclOptions } from '../../src/admin/acl-options.ts'
import { addAcls } from '../../src/admin/acls.ts'
import type { Controllers } from '../../src/admin/controllers.ts'
import { setPassword } from '../../src/admin/users.ts'
import { KafkaBrokers } from '../../src/client/kafka-brokers.ts'
import { splitAddress } from '../../src/config/address.ts'
import { loadConfig } from '../../src/config/load-config.ts'
import type { Role } from '../../src/config/schema.ts'
import { formatDirectory } from '../../src/directory/format-directory.ts'
import { listenersOf } from '../../src/node/listeners.ts'
import { type Node, openNode } from '../../src/node/open-node.ts'

/** A controller of the role `process` runs as `quorate start`, so that a test can kill it. */
type Layout = Readonly<Record<number, readonly Role[] | 'process'>>

export const password = 'correct horse'

const program = fileURLToPath(new URL('../../src/bin.ts', import.meta.url))
const clusterId = 'shop'
/** The Kafka listeners are open, so that tests can write records without a login. */
const superUsers = ['User:CN=node,O=Example', 'User:ANONYMOUS']

/** Starts nodes with TLS, passwords, ACLs and HTTP listeners. */
export async function securedCluster(root: string, layout: Layout) {
  const authority = await makeAuthority()
  const { certificate, key } = await authority.issue({ name: 'node' })
  for (const [name, text] of Object.entries({ certificate, key, authorities: authority.certificate }))
    await writeFile(join(root, name), text, { mode: 0o600 })
  const members = await Promise.all(
    Object.entries(layout).map(async ([id, kind]) => ({
      id: Number(id),
      roles: kind === 'process' ? (['controller'] as const) : kind,
      address: await freeAddress(),
    })),
  )
  const voters = members.filter(({ roles }) => roles.includes('controller'))
  const parts = closers()
  const nodes = new Map<number, Node>()
  let killProcess = async (): Promise<void> => undefined

  for (const { id, roles, address } of members) {
    const [file, directory] = [join(root, `${id}.yaml`), join(root, String(id))]
    const common = { clusterId, roles, sessionTimeoutMs: 6_000, heartbeatIntervalMs: 200 }
    const config = {
      ...common,
      nodeId: id,
      dataDirectory: directory,
      listener: splitAddress(address),
      controllers: voters.map((voter) => ({ id: voter.id, address: voter.address })),
      tls: { certificate: 'certificate', key: 'key', authorities: 'authorities' },
      saslMechanisms: ['SCRAM-SHA-512'],
      authorizer: 'StandardAuthorizer',
      superUsers,
      http: { port: 0 },
    }
    await writeFile(file, JSON.stringify(config))
    if (layout[id] === 'process') {
      await formatDirectory({ directory, clusterId, nodeId: id })
      const child = spawn(process.execPath, [program, 'start', '--config', file], { stdio: 'ignore' })
      const exited = once(child, 'exit')
      killProcess = async () => void (await (child.kill('SIGKILL'), exited))
      parts.add({ close: killProcess })
      continue
    }
    const kafka = {
      listeners: [{ name: 'CLIENT', host: '127.0.0.1', port: 0 }],
      storage: parts.add(memoryPartitionStorage()),
      settings: { offsetsTopicPartitions: 4, groupInitialRebalanceDelayMs: 0 },
    }
    const node = await openNode({
      ...common,
      ...listenersOf(await loadConfig(file), silentLogger),
      ...(roles.includes('broker') && { kafka }),
      id,
      path: directory,
      controllers: Object.fromEntries(voters.map((voter) => [voter.id, voter.address])),
      authorizer: { superUsers },
    })
    parts.add({ close: () => node.close({ controlled: false }) })
    nodes.set(id, node)
  }
  const all = [...nodes.values()]
  await Promise.all(all.map((node) => node.ready()))
  const { store } = all[0]!
  const admin = store as unknown as Controllers
  const settle = () => Promise.all(all.map((node) => node.store.barrier()))
  process.env['KAFKAJS_NO_PARTITIONER_WARNING'] = '1'
  return {
    store,
    admin,
    nodes,
    killProcess,
    settle,
    ca: authority.certificate,
    kafka: new Kafka({
      brokers: all.flatMap((node) => node.kafkaAddresses),
      logLevel: logLevel.NOTHING,
      retry: { initialRetryTime: 50, retries: 12 },
    }),
    urlOf: (id: number): string => `https://${nodes.get(id)!.httpAddress}`,
    /** Creates a user, or changes its salt, and adds ACLs. */
    async addUser(name: string, ...grants: readonly AclOptions[]): Promise<void> {
      await setPassword(admin, { name, password, mechanism: 'SCRAM-SHA-512', iterations: 4_096 })
      for (const grant of grants) await addAcls(admin, { ...grant, allowPrincipal: [`User:${name}`] })
      await settle()
    },
    /** Commits offset 0 without joining the group. Only its coordinator accepts the request. */
    async commitZero(groupId: string, name: string, ids: readonly number[]): Promise<void> {
      using brokers = new KafkaBrokers({})
      const partitions = ids.map((partitionIndex) => ({ partitionIndex, committedOffset: 0 }))
      const commit = async (address: string) =>
        (await brokers.at(address).request(OffsetCommit, { groupId, topics: [{ name, partitions }] }))
          .topics[0]?.partitions[0]?.errorCode
      const addresses = all.flatMap((node) => node.kafkaAddresses)
      await eventually('the commit succeeds', async () =>
        (await Promise.all(addresses.map(commit))).includes(0),
      )
    },
    [Symbol.asyncDispose]: () => parts.closeAll(),
  }
}

/** The ACLs for every page of the console. */
export const everything: readonly AclOptions[] = [
  { cluster: true, operation: ['Describe', 'DescribeConfigs'] },
  { topic: ['*'], operation: ['Read'] },
  { group: ['*'], operation: ['Describe'] },
]
