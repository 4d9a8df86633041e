// Virtual time.
import { systemClock as clock, systemRandom as random } from '@quorate/base'
import { freeAddress } from '@quorate/base/testing'
import { openMemoryLog } from '@quorate/log/memory'
import { isControlBatch, openRaft } from '@quorate/raft'
import { until } from '@quorate/testkit'
import { rpcClient, serveRpc } from '@quorate/transport'
import { tcp } from '@quorate/transport-tcp'
import t, { type Test } from 'tap'
import { rpcTransport } from '../src/rpc-transport.ts'

const maxFrameBytes = 262_144
const transport = tcp({ maxFrameBytes })

/** Opens voter 1 or observer 2. */
async function start(t: Test, id: number, address: string) {
  const connect = () => rpcClient({ transport, address, clock, random })
  const quorum = rpcTransport({ peers: new Map([[1, address]]), connect, maxFrameBytes })
  const server = id === 1 ? await serveRpc({ transport, address, handlers: quorum.handlers }) : undefined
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

t.test('a leader sends the largest proposal to a follower', async (t) => {
  const address = await freeAddress()
  const { raft } = await start(t, 1, address)
  const { applied } = await start(t, 2, address)
  await until(() => raft.status().role === 'leader')
  const payload = Buffer.alloc(maxFrameBytes - 16_384, 'abcdefg')

  await raft.submit(payload)
  await until(() => applied.length > 0, { timeoutMs: 10_000 })

  t.ok(payload.equals(applied[0]!))
})
