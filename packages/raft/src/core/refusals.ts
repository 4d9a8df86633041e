import type { Offset } from '@quorate/base'
import type { NodeId, RaftRefusal, RaftRequest, RaftResponse, ResponseEnvelope } from '../messages.ts'
import type { Replica } from './state/replica.ts'

/** Responds to a request with an error, and with this node's epoch and leader. */
export function refuse(
  replica: Replica,
  requestId: number,
  type: RaftRequest['type'],
  error: RaftRefusal,
  leaderId: NodeId | undefined,
): void {
  const { epoch, highWatermark, quorumId, voters } = replica
  const leaderEndpoints = voters.find(({ id }) => id === leaderId)?.endpoints
  const known = {
    epoch,
    ...(leaderId === undefined ? {} : { leaderId }),
    ...(leaderEndpoints === undefined ? {} : { leaderEndpoints }),
    ...(quorumId === undefined ? {} : { quorumId }),
  }
  replica.outbox.reply(requestId, refusal(type, { error, ...known }, highWatermark))
}

/** The error response to a request of `type`. */
export function refusal(
  type: RaftRequest['type'],
  envelope: ResponseEnvelope & { readonly error: RaftRefusal },
  highWatermark: Offset,
): RaftResponse {
  switch (type) {
    case 'vote':
      return { type, granted: false, ...envelope }
    case 'fetch':
      return { type, highWatermark, batches: [], ...envelope }
    case 'read-index':
      return { type, offset: 0, ...envelope }
    case 'fetch-snapshot':
    case 'begin-quorum-epoch':
    case 'end-quorum-epoch':
      return { type, ...envelope }
  }
}
