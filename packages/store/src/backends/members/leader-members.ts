import { type NodeId, RaftError, type RaftNode } from '@quorate/raft'
import type { Address } from '@quorate/transport'
import { viewOf } from '../../protocol/quorum-view.ts'
import { forceHint, type MembersReply, type MembersRequest } from '../../protocol/messages/members-message.ts'

/** Executes a membership request, if this node is the leader. */
export async function answerOnLeader(
  raft: RaftNode,
  peers: Readonly<Record<number, Address>>,
  request: MembersRequest,
  isExempt?: (id: number) => boolean,
): Promise<MembersReply> {
  try {
    // The leader votes already, and is not among its own replicas.
    if (request.do === 'join' && request.id === raft.id && request.directoryId === raft.status().directoryId)
      return { answer: null }
    const waitsFor = missingFor(raft, request)
    if (waitsFor !== undefined) return { waitsFor }
    // The leader would refuse this voter's fetches, so commits could wait forever.
    if (request.do === 'add' && isExempt?.(request.id))
      return { refused: `\`nodeOf\` does not know node ${request.id}, so it cannot vote`, isUnknown: false }
    const answer = await perform(raft, peers, request)
    return answer === undefined ? { answer: null } : { answer }
  } catch (error) {
    if (!(error instanceof RaftError)) throw error
    if (error.code === 'RAFT_NOT_LEADER') return { elsewhere: true }
    const isUnknown = ['RAFT_CHANGE_UNKNOWN', 'RAFT_CLOSED', 'RAFT_FAILED'].includes(error.code)
    const hint = error.code === 'RAFT_QUORUM_AT_RISK' ? ` ${forceHint}` : ''
    return { refused: error.message + hint, isUnknown }
  }
}

/** What a new leader does not know yet, but needs for this request. */
function missingFor(raft: RaftNode, request: MembersRequest): string | undefined {
  if (
    (request.do === 'join' && !isFollowing(raft, request)) ||
    (request.do === 'add' && directoryOf(raft, request.id) === undefined)
  )
    return `node ${request.id} has not contacted the leader; start it first`
  const { voters, replicas } = raft.status()
  const needsName =
    request.do === 'remove' ||
    // A bootstrap voter asks to join at its first start, perhaps before the leader has recorded its directory.
    (request.do === 'join' && replicas.some(({ id, voter }) => id === request.id && voter))
  const isUnnamed =
    needsName && voters.some(({ id, directoryId }) => id === request.id && directoryId === undefined)
  return isUnnamed ? 'the leader does not know the directory id of the voter yet' : undefined
}

async function perform(
  raft: RaftNode,
  peers: Readonly<Record<number, Address>>,
  request: MembersRequest,
): Promise<unknown> {
  switch (request.do) {
    case 'list':
      await raft.read()
      return viewOf(raft, peers).members
    case 'join':
      return join(raft, request)
    case 'add':
      return join(raft, { ...request, do: 'join', directoryId: directoryOf(raft, request.id)! })
    case 'remove':
      return remove(raft, request.id, request.force === true)
    case 'transfer':
      return request.to === raft.id ? raft.id : raft.transferLeadership(request.to)
  }
}

type JoinRequest = MembersRequest & { readonly do: 'join' }

function isFollowing(raft: RaftNode, { id, directoryId }: JoinRequest): boolean {
  return raft.status().replicas.some((replica) => replica.id === id && replica.directoryId === directoryId)
}

async function join(raft: RaftNode, { id, directoryId, address }: JoinRequest): Promise<void> {
  const before = raft.status().voters.find((voter) => voter.id === id)?.directoryId
  if (before !== undefined && before !== directoryId) await raft.removeVoter({ id, directoryId: before })
  await raft.addVoter({ id, directoryId, endpoints: { quorum: address } })
}

/** The directory of a node that follows; undefined while the leader has not heard of it. */
function directoryOf(raft: RaftNode, id: NodeId): string | undefined {
  const following = raft.status().replicas.filter((replica) => replica.id === id)
  // A node on a new disk is listed beside the voter that it will replace.
  return (following.find(({ voter }) => !voter) ?? following[0])?.directoryId
}

async function remove(raft: RaftNode, id: NodeId, force: boolean): Promise<void> {
  const directoryId = raft.status().voters.find((voter) => voter.id === id)?.directoryId
  if (directoryId === undefined) throw new RaftError('RAFT_VOTER_NOT_FOUND', `no voter has the id ${id}`)
  await raft.removeVoter({ id, directoryId }, { force })
}
