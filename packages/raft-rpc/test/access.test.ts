import type { RpcContext } from '@quorate/transport'
import { anonymous } from '@quorate/transport/internal'
import type { FetchResponse, RaftRequest } from '@quorate/raft'
import t from 'tap'
import { quorumNeeds, rpcTransport } from '../src/index.ts'

const sender = { clusterId: 'c', epoch: 1 }
const replica = { replicaDirectoryId: 'd2', fetchOffset: 0, lastFetchedEpoch: 0, highWatermark: 0 }
const requests: Readonly<Record<string, RaftRequest>> = {
  Vote: {
    type: 'vote',
    ...sender,
    candidateId: 2,
    candidateDirectoryId: 'd2',
    voterId: 1,
    lastEpoch: 0,
    endOffset: 0,
    preVote: false,
  },
  BeginQuorumEpoch: { type: 'begin-quorum-epoch', ...sender, leaderId: 2, voterId: 1 },
  EndQuorumEpoch: { type: 'end-quorum-epoch', ...sender, leaderId: 2, preferredSuccessors: [] },
  Fetch: { type: 'fetch', ...sender, ...replica, replicaId: 2, maxWaitMs: 0, readRound: 0 },
  ReadIndex: { type: 'read-index', ...sender, voter: { id: 2, incarnation: 7 } },
  FetchSnapshot: {
    type: 'fetch-snapshot',
    ...sender,
    replicaId: 2,
    replicaDirectoryId: 'd2',
    snapshotId: { endOffset: 1, epoch: 1 },
    position: 0,
    maxBytes: 1,
  },
}

t.test('a principal may speak only for its own node, and a non-node for none', async (t) => {
  const quorum = rpcTransport({
    peers: new Map(),
    connect: () => t.fail('nobody to connect to') as never,
    nodeOf: (principal) => ({ 'User:node-2': 2, 'User:node-3': 3 })[principal],
  })
  const answer: FetchResponse = { type: 'fetch', epoch: 1, highWatermark: 0, batches: [] }
  quorum.serve(async () => answer)
  for (const [name, request] of Object.entries(requests)) {
    const handled = quorum.handlers.find(({ api }) => api.name === name)
    const ask = async (principal: string): Promise<unknown> =>
      handled?.handler(request, { principal, peer: {} } as RpcContext)
    t.equal(await ask('User:node-2'), answer, name)
    for (const other of ['User:node-3', 'User:alice', anonymous])
      await t.rejects(ask(other), { code: 'RPC_NOT_AUTHORIZED' }, `${name} of ${other}`)
  }
})

t.test('a connection stays with the node and the disk that it spoke for first', async (t) => {
  const quorum = rpcTransport({ peers: new Map(), connect: () => t.fail('nobody to connect to') as never })
  quorum.serve(async () => ({ type: 'fetch', epoch: 1, highWatermark: 0, batches: [] }))
  const ask = async (peer: object, name: string, changed: object = {}): Promise<unknown> =>
    quorum.handlers
      .find(({ api }) => api.name === name)
      ?.handler({ ...requests[name], ...changed }, { principal: 'User:nodes', peer } as RpcContext)
  const [peer, refused] = [{}, { code: 'RPC_NOT_AUTHORIZED' }]
  await ask(peer, 'BeginQuorumEpoch')
  await t.rejects(ask(peer, 'Fetch', { replicaId: 3 }), refused)
  await ask(peer, 'Fetch')
  await ask(peer, 'EndQuorumEpoch')
  await t.rejects(ask(peer, 'Vote', { candidateDirectoryId: 'other' }), refused)
  await t.resolves(ask({}, 'Fetch', { replicaId: 3 }), 'another connection is another node')
})

t.test('all that is served needs something', async (t) => {
  const quorum = rpcTransport({ peers: new Map(), connect: () => t.fail('nobody to connect to') as never })
  for (const { api } of quorum.handlers) t.ok((quorumNeeds.get(api.key)?.({}) ?? []).length > 0, api.name)
})
