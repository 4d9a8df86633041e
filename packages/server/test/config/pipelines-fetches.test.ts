import { join } from 'node:path'
import { silentLogger, systemClock } from '@quorate/base'
import { freeAddress, freePort } from '@quorate/base/testing'
import { openMemoryLog } from '@quorate/log/memory'
import { type FetchResponse, openRaft, type RaftTransport } from '@quorate/raft'
import { rpcTransport } from '@quorate/raft-rpc'
import { rpcClient, serveRpc } from '@quorate/transport'
import { tcp } from '@quorate/transport-tcp'
import t from 'tap'
import { runProgram } from '../../src/cli/program.ts'
import { run } from '../cli/quorate.ts'

/** Runs voter 2 with `pipelinesFetches`, until voter 1 has answered a fetch that asks for a stream. */
async function responseToStream(leader: string, own: string): Promise<FetchResponse> {
  const transport = tcp()
  const ports = { clock: systemClock, random: Math.random }
  const answered = Promise.withResolvers<FetchResponse>()
  await using quorum = rpcTransport({
    peers: new Map([[1, leader]]),
    connect: (address) => rpcClient({ transport, address, ...ports }),
  })
  const request: RaftTransport['request'] = async (to, sent, limits) => {
    const response = await quorum.request(to, sent, limits)
    if ('stream' in sent && response.type === 'fetch' && response.error === undefined)
      answered.resolve(response)
    return response
  }
  await using _server = await serveRpc({ transport, address: own, handlers: quorum.handlers })
  await using _voter = openRaft({
    ...ports,
    id: 2,
    directoryId: 'disk-2',
    clusterId: 'shop',
    voters: [1, 2],
    log: await openMemoryLog(),
    logger: silentLogger,
    transport: {
      carriesBatchParts: true,
      carriesFetchStreams: true,
      request,
      serve: (handler) => quorum.serve(handler),
    },
    stateMachine: { apply() {}, leadership() {} },
    shouldLead: () => false,
    pipelinesFetches: true,
  })
  return await answered.promise
}

for (const pipelinesFetches of [true, undefined])
  t.test(
    `a controller serves a stream only with the key: pipelinesFetches is ${pipelinesFetches}`,
    async (t) => {
      const port = await freePort()
      const addresses = [`127.0.0.1:${port}`, await freeAddress()] as const
      const config = JSON.stringify({
        nodeId: 1,
        clusterId: 'shop',
        roles: ['controller'],
        dataDirectory: 'data',
        listener: { host: '127.0.0.1', port },
        controllers: addresses.map((address, index) => ({ id: index + 1, address })),
        electionTimeoutMs: 100,
        pipelinesFetches,
      })
      const path = join(t.testdir({ 'node.yaml': config }), 'node.yaml')
      t.has(await run(['format', '--config', path]), { code: 0 })
      const stopping = new AbortController()
      const terminal = {
        print() {},
        writeLog() {},
        announce() {},
        interactive: false,
        signal: stopping.signal,
      }
      const ended = runProgram(['start', '--config', path], terminal, (line) => void t.fail(line))
      const { stream } = await responseToStream(...addresses).finally(() => stopping.abort())
      await ended
      t.equal(stream !== undefined, pipelinesFetches === true)
    },
  )
