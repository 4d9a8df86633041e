import { type Batch, nextOffset } from '@quorate/base'
import type { SeededRandom } from '@quorate/base/testing'
import type { FetchResponse, NodeId, RaftRequest, RaftResponse } from '@quorate/raft'
import type { Tampering } from '../machine/network.ts'
import type { FaultContext } from './fault-context.ts'

/*
 * The lies here are the ones that Raft tolerates: the receiver can refute them, or they cost only time. A false acknowledgement,
 * a false vote or an altered payload is indistinguishable from the truth, and is not told.
 */

/** Responses that a process stops for if its leader keeps repeating them. It must survive this many. */
const maxFatalLies = 4

const outOfRange = [-1, 0.5, Number.NaN, 2 ** 31, 2 ** 32 - 1, 2 ** 53]

/** Picks a voter whose requests are followed by forged ones and whose responses are altered, each at a random rate. */
export function liar({ cluster, random }: FaultContext): Tampering {
  const { reach, voterIds, nodes } = cluster
  const liarId = random.pick(voterIds)
  const rate = random.pick([0.02, 0.1, 0.3])
  const fatalLies = new Map<string, number>()
  const mayStop = (id: NodeId): boolean => {
    const process = `${id}/${nodes.find((node) => node.id === id)?.starts}`
    fatalLies.set(process, (fatalLies.get(process) ?? 0) + 1)
    return fatalLies.get(process)! <= maxFatalLies
  }
  return {
    forge(from, to, request) {
      if (from !== liarId || !voterIds.includes(to) || !random.chance(rate)) return undefined
      reach.requestsForged += 1
      const forged = forgery(request, { from, to, other: random.pick([...voterIds, 99]) }, random)
      cluster.traceFault(from, `forges ${forged.type} in epoch ${forged.epoch} to ${to}`)
      return forged
    },
    alter(from, to, request, response) {
      if (from !== liarId || !random.chance(rate)) return response
      const lies = responseLies(response, voterIds.includes(to), random)
      if (request.type === 'fetch' && response.type === 'fetch' && response.error === undefined) {
        lies.push(...fetchLies(response, response.streamOffset ?? request.fetchOffset, random))
        if (random.chance(0.2) && mayStop(to)) lies.splice(0, Infinity, ...fatal(request.highWatermark))
      }
      const lie = random.pick(lies)
      reach.responsesAltered += 1
      cluster.traceFault(from, `alters ${Object.keys(lie).join()} of ${response.type} to ${to}`)
      return { ...response, ...lie }
    },
  }
}

function forgery(
  request: RaftRequest,
  { from, to, other }: Record<'from' | 'to' | 'other', NodeId>,
  random: SeededRandom,
): RaftRequest {
  const { clusterId } = request
  if (request.type === 'fetch' && random.chance(0.3)) {
    const beyond = { fetchOffset: request.fetchOffset + 1e6, lastFetchedEpoch: request.epoch }
    return {
      ...request,
      ...random.pick([beyond, { readRound: 1e9 }, { fetchOffset: -1 }, { maxWaitMs: -1 }]),
    }
  }
  const lead = random.chance(0.7) ? random.pick([0, 1, 1, 2, 50]) : random.pick(outOfRange)
  const envelope = { clusterId, epoch: request.epoch + lead }
  const sender = random.pick([from, other])
  const log = { lastEpoch: request.epoch, endOffset: random.pick([0, 1e9]) }
  const candidate = { candidateId: sender, candidateDirectoryId: 'forged', preVote: random.chance(0.3) }
  const quorum = request.quorumId === undefined ? {} : { quorumId: request.quorumId }
  return random.pick<RaftRequest>([
    { type: 'vote', ...envelope, ...quorum, ...candidate, ...log, voterId: to },
    { type: 'begin-quorum-epoch', ...envelope, leaderId: sender, voterId: to },
    { type: 'end-quorum-epoch', ...envelope, leaderId: sender, preferredSuccessors: [to] },
  ])
}

function responseLies({ epoch }: RaftResponse, isToVoter: boolean, random: SeededRandom): object[] {
  const refused = { granted: false, batches: [] }
  return [
    { epoch: epoch + random.pick(outOfRange.slice(1)) },
    { leaderId: random.pick([1, 2, 3, 99, -5]) },
    { ...refused, error: random.pick(['NOT_LEADER', 'SHUTTING_DOWN', 'INVALID_REQUEST']) },
    { type: 'end-quorum-epoch' },
    // An observer cannot pull the quorum up to a false epoch, so it would wait until the quorum gets there.
    ...(isToVoter ? [{ ...refused, error: 'FENCED_LEADER_EPOCH', epoch: epoch + random.pick([1, 50]) }] : []),
  ]
}

function fetchLies(response: FetchResponse, fetchOffset: number, random: SeededRandom): object[] {
  const { batches, highWatermark, epoch } = response
  const last = batches.at(-1)
  const change = random.pick<Partial<Batch>>([
    { attributes: 2 ** 16 },
    { attributes: 2, payload: new Uint8Array(3) },
    { attributes: 4, payload: new Uint8Array(3) },
    { attributes: 1, payload: new Uint8Array(3) },
    { baseOffset: fetchOffset + 1e6 },
    { count: 0 },
    { epoch: epoch + 1 },
    { timestampMs: -1 },
  ])
  // A higher watermark is harmless only if everything that the follower holds with this response is committed.
  const isAllCommitted = highWatermark >= (last === undefined ? fetchOffset : nextOffset(last))
  return [
    { highWatermark: random.pick([0, -1, Number.NaN]) },
    { batches: [] },
    { batches: batches.slice(1) },
    { batches: batches.map((batch) => Object.assign({}, batch, change)) },
    { readRound: random.pick([0, -1]) },
    ...(isAllCommitted ? [{ highWatermark: highWatermark + 1_024 }] : []),
  ]
}

function fatal(committedEnd: number): object[] {
  const start = { epoch: 0, endOffset: 0 }
  return [
    { error: 'DUPLICATE_PROCESS' },
    { error: 'VOTER_ROLLED_BACK' },
    { snapshotId: start },
    // A follower that knows of no commit cannot refute it.
    ...(committedEnd > 0 ? [{ snapshotId: undefined, divergingEpoch: start }] : []),
  ]
}
