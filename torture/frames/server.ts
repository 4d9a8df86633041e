/**
 * A single-voter quorum with two listeners, one with authentication and one without. `campaign.ts` starts it; it reports its
 * addresses, and responds to each message with its memory use.
 */
import { openMemoryLog } from '@quorate/log/memory'
import { openRaft } from '@quorate/raft'
import { rpcTransport } from '@quorate/raft-rpc'
import { rpcClient, scramCredential, scramMechanism, serveRpc } from '@quorate/transport'
import { systemClock, systemRandom } from '@quorate/base'
import { tcp } from '@quorate/transport-tcp'
import { echo, type ServerReport, user } from './protocol.ts'

const transport = tcp()
const quorum = rpcTransport({
  peers: new Map([[1, 'nowhere:1']]),
  connect: (address) => rpcClient({ transport, address, clock: systemClock, random: systemRandom }),
})
const raft = openRaft({
  id: 1,
  directoryId: 'disk-1',
  clusterId: 'fuzzed',
  voters: [1],
  log: await openMemoryLog(),
  transport: quorum,
  stateMachine: { apply: () => undefined, leadership: () => undefined },
})
void raft.failed.then((error) => {
  throw error
})

const credential = await scramCredential(user.mechanism, user.password, { iterations: 4_096 })
const handlers = [...quorum.handlers, echo]
const open = await serveRpc({ transport, address: '127.0.0.1:0', handlers })
const closed = await serveRpc({
  transport,
  address: '127.0.0.1:0',
  handlers,
  authentication: {
    mechanisms: [
      scramMechanism({
        mechanism: user.mechanism,
        credentialOf: (name) => (name === user.user ? credential : undefined),
      }),
    ],
  },
})

function report(): void {
  // Garbage does not count.
  for (let round = 0; round < 3; round += 1) globalThis.gc?.()
  const { heapUsed, external, rss } = process.memoryUsage()
  const message: ServerReport = {
    open: open.address,
    closed: closed.address,
    usedBytes: heapUsed + external,
    residentBytes: rss,
  }
  process.send?.(message)
}
process.on('message', report)
process.once('disconnect', () => process.exit())
report()
