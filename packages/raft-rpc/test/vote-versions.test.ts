import { systemClock, systemRandom } from '@quorate/base'
import type { VoteRequest, VoteResponse } from '@quorate/raft'
import { defineApi, handle, type HandledApi, rpcClient, serveRpc } from '@quorate/transport'
import { tcp } from '@quorate/transport-tcp'
import t from 'tap'
import { voteApi } from '../src/apis.ts'
import { rpcTransport } from '../src/index.ts'

const request: VoteRequest = {
  type: 'vote',
  clusterId: 'c',
  epoch: 0,
  candidateId: 1,
  candidateDirectoryId: 'd1',
  voterId: 2,
  lastEpoch: 0,
  endOffset: 0,
  preVote: true,
}
const granted: VoteResponse = { type: 'vote', epoch: 0, granted: true }
const named: VoteResponse = { ...granted, directoryId: 'd2', voterIds: [1, 2] }
const inTime = { timeoutMs: 10_000 }

/** Vote as release 0.13 serves it. */
const version0 = defineApi<VoteRequest, VoteResponse>({
  key: 52,
  name: 'Vote',
  versions: [voteApi.versions[0]!],
})

const transport = tcp()
const connect = (address: string) =>
  rpcClient({ transport, address, clock: systemClock, random: systemRandom })
const serve = (handlers: readonly HandledApi[]) => serveRpc({ transport, address: '127.0.0.1:0', handlers })
const candidateOf = (address: string) => rpcTransport({ peers: new Map([[2, address]]), connect })

/** A voter that grants every vote, and names its directory. */
function serveVoter() {
  const voter = rpcTransport({ peers: new Map(), connect })
  voter.serve(async () => named)
  return serve(voter.handlers)
}

t.test("a vote of version 1 carries the voter's directory", async (t) => {
  await using voter = await serveVoter()
  await using candidate = candidateOf(voter.address)
  t.strictSame(await candidate.request(2, request, inTime), named)
})

t.test('a candidate of version 0 gets the vote without the directory', async (t) => {
  await using voter = await serveVoter()
  await using candidate = connect(voter.address)
  t.strictSame(await candidate.request(version0, request, inTime), granted)
})

t.test('a voter of version 0 gets the request, and its vote arrives', async (t) => {
  const received: VoteRequest[] = []
  await using voter = await serve([handle(version0, async (vote) => (received.push(vote), granted))])
  await using candidate = candidateOf(voter.address)
  t.strictSame(await candidate.request(2, request, inTime), granted)
  t.strictSame(received, [request])
})
