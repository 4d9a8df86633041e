import assert from 'node:assert/strict'
import { silentLogger } from '@quorate/base'
import { createLog, openLog } from '@quorate/log'
import { DeliveryError, openRaft, type RaftLog, type RaftNode, type RaftTransport } from '@quorate/raft'
import { memoryLog, memoryQuorum } from '@quorate/raft/testing'
import { until } from '@quorate/testkit'
import type { Fixture } from './fixture.ts'

const nobody = 2 ** 31 - 1

/** Opens voter `id` of three. Its fetches fail once its log has `maxOffset` records. */
function openVoter(quorum: ReturnType<typeof memoryQuorum>, id: number, log: RaftLog, maxOffset = Infinity) {
  const { transport, ...options } = quorum.node(id)
  const request: RaftTransport['request'] = async (to, sent, limits) => {
    if (sent.type === 'fetch' && sent.fetchOffset >= maxOffset)
      throw new DeliveryError('unreachable', 'cut off')
    return transport.request(to, sent, limits)
  }
  return openRaft({
    ...options,
    directoryId: `disk-${id}`,
    log,
    stateMachine: { apply() {}, leadership() {} },
    logger: silentLogger,
    transport: { ...transport, request },
  })
}

/** A large first record keeps the one that names the voters' directories out of a late voter's first fetch. */
async function writeAsLeader(node: RaftNode) {
  for await (const { role } of node.roles()) if (role === 'leader') break
  await node.submit(Buffer.alloc(60_000))
}

/** The log of a late voter that has fetched only a prefix, and has therefore stored an abstention. */
export const abstention: Fixture = {
  async write(path) {
    const quorum = memoryQuorum()
    await using first = openVoter(quorum, 1, memoryLog())
    await using second = openVoter(quorum, 2, memoryLog())
    await Promise.race([first, second].map(writeAsLeader))
    await createLog({ path })
    await using log = await openLog({ path })
    await using _ = openVoter(quorum, 3, log, 1)
    await until(() => log.hardState?.vote?.id === nobody, { timeoutMs: 20_000 })
  },
  async read(path) {
    await using log = await openLog({ path })
    const { hardState, endOffset } = log
    assert.equal(hardState?.vote?.id, nobody)
    {
      await using voter = openVoter(memoryQuorum(), 3, log)
      await until(() => voter.status().epoch === hardState.epoch)
      assert.equal(voter.status().vote, undefined, 'an abstention is not a vote')
    }
    await log.write({ hardState: { ...hardState, vote: { id: 1, directoryId: 'disk-1' } } })
    return { hardState, endOffset, batches: await log.read(0), laterVote: log.hardState?.vote }
  },
}
