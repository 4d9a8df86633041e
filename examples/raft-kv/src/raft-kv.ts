/**
 * One node: `node raft-kv.ts [--format] [--level] [--join] [--pipelined] ID DIRECTORY 1=HOST:PORT,HOST:PORT 2=... 3=...`. The last arguments
 * give the Raft address and the HTTP address of each first voter, and of this node.
 */
import { randomUUID } from 'node:crypto'
import { readFileSync, writeFileSync } from 'node:fs'
import { createServer } from 'node:http'
import { join } from 'node:path'
import { parseArgs } from 'node:util'
import { systemClock as clock, systemRandom as random } from '@quorate/base'
import { createLog, openLog, openSnapshots } from '@quorate/log'
import { openRaft, type RaftNode } from '@quorate/raft'
import { rpcTransport } from '@quorate/raft-rpc'
import { rpcClient, serveRpc } from '@quorate/transport'
import { tcp } from '@quorate/transport-tcp'
import { httpApi } from './http-api.ts'
import { KeyValueMap } from './key-value-map.ts'
import { LevelMap } from './level-map.ts'

const flag = { type: 'boolean', default: false } as const
const options = { format: flag, level: flag, join: flag, pipelined: flag }
const { values, positionals } = parseArgs({ allowPositionals: true, options })
const [id, directory, voters] = [Number(positionals[0]), positionals[1] ?? '', positionals.slice(2)]
const addresses = voters.map((voter) => voter.split(/[=,]/))
const peers = new Map(addresses.map(([voter, raft = '']) => [Number(voter), raft]))
const nodes = new Map(addresses.map(([voter, , http = '']) => [Number(voter), http]))

const [host = '', port] = (nodes.get(id) ?? '').split(':')
if (!/^(?:127\.[\d.]+|localhost)$/.test(host) && process.env['QUORATE_SECRET'] !== 'none')
  throw new Error('the HTTP API has no login: bind it to loopback, or set QUORATE_SECRET=none')

// A voter never creates its log automatically: after losing it, it could vote twice in an epoch.
const [path, directoryIdFile] = [join(directory, 'log'), join(directory, 'directory-id')]
if (values.format) {
  await createLog({ path })
  writeFileSync(directoryIdFile, randomUUID())
}

const [log, snapshots] = [await openLog({ path }), await openSnapshots({ directory: `${path}-snapshots` })]
const transport = tcp()
const quorum = rpcTransport({
  peers,
  connect: (address) => rpcClient({ transport, address, clock, random }),
  maxFrameBytes: transport.maxFrameBytes,
})
const rpc = await serveRpc({ transport, address: peers.get(id) ?? '', handlers: [...quorum.handlers] })
const onDisk = values.level
  ? new LevelMap({
      path: join(directory, 'state'),
      resumePoint: () => raft.resumePoint(),
      report: console.error,
    })
  : undefined
const map = onDisk ?? new KeyValueMap()
const raft: RaftNode = openRaft({
  id,
  directoryId: readFileSync(directoryIdFile, 'utf8'),
  clusterId: 'raft-kv',
  voters: [...peers.keys()].filter((voter) => !values.join || voter !== id),
  joins: values.join,
  pipelinesFetches: values.pipelined,
  log,
  snapshots,
  // A state in memory applies this much again at a start, at most.
  ...(onDisk === undefined && { snapshotIntervalBytes: 4_194_304 }),
  transport: quorum,
  stateMachine: map,
})
const server = createServer(httpApi(raft, map, nodes))
server.listen(Number(port), host, () => console.log(`node ${id} serves http://${host}:${port}`))

// A failed node does nothing more. The rejection is left unhandled, so that the process exits with the cause.
void raft.failed.then((error) => Promise.reject(error))
process.once('SIGTERM', () => void stop())

async function stop(): Promise<void> {
  await raft.close() // Leadership is handed over first.
  server.close()
  for (const resource of [rpc, quorum, log, snapshots, onDisk]) await resource?.close()
}
