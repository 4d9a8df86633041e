// Virtual time.
import { systemClock as clock, systemRandom as random } from '@quorate/base'
import { freeAddress } from '@quorate/base/testing'
import { openMemoryLog } from '@quorate/log/memory'
import { isControlBatch, openRaft } from '@quorate/raft'
import { until } from '@quorate/testkit'
import { type Api, type RpcClient, rpcClient, serveRpc } from '@quorate/transport'
import { tcp } from '@quorate/transport-tcp'
import t, { type Test } from 'tap'
import { fetchApi } from '../src/apis.ts'
import { rpcTransport } from '../src/rpc-transport.ts'

const maxFrameBytes = 262_144
const transport = tcp({ maxFrameBytes })

/** Opens voter 1 or observer 2, which speaks Fetch up to `version`. */
async function start(t: Test, id: number, address: string, version: number) {
  const fetch = { ...fetchApi, versions: fetchApi.versions.slice(0, version + 1) }
  const limited = <Given extends Pick<Api, 'key'>>(api: Given): Given =>
    api.key === fetch.key ? (fetch as unknown as Given) : api
  const connect = (): RpcClient => {
    const client = rpcClient({ transport, address, clock, random })
    const request = client.request.bind(client)
    client.request = (api, ...rest) => request(limited(api), ...rest)
    return client
  }
  const quorum = rpcTransport({ peers: new Map([[1, address]]), connect, maxFrameBytes })
  const handlers = quorum.handlers.map((each) => ({ ...each, api: limited(each.api) }))
  const server = id === 1 ? await serveRpc({ transport, address, handlers }) : undefined
  const applied: Uint8Array[] = []
  const raft = openRaft({
    id,
    directoryId: `d${id}`,
    clusterId: 'c',
    voters: [1],
    log: await openMemoryLog(),
    transport: quorum,
    stateMachine: {
      apply: (batches) => applied.push(...batches.filter((b) => !isControlBatch(b)).map((b) => b.payload)),
      leadership: () => undefined,
    },
  })
  t.teardown(async () => {
    await raft.close()
    await server?.close()
    await quorum.close()
  })
  return { raft, applied }
}

for (const [leaderVersion, followerVersion] of [
  [3, 4],
  [4, 3],
  [4, 5],
  [5, 4],
  [5, 5],
] as const) {
  t.test(
    `a leader with Fetch ${leaderVersion} sends the largest proposal to a follower with Fetch ${followerVersion}`,
    async (t) => {
      const address = await freeAddress()
      const { raft } = await start(t, 1, address, leaderVersion)
      const { applied } = await start(t, 2, address, followerVersion)
      await until(() => raft.status().role === 'leader')
      const payload = Buffer.alloc(maxFrameBytes - 16_384, 'abcdefg')

      await raft.submit(payload)
      await until(() => applied.length > 0, { timeoutMs: 10_000 })

      t.ok(payload.equals(applied[0]!))
    },
  )
}
