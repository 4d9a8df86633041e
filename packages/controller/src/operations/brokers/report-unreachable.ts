import { again, command, refuse } from '@quorate/store/core'
import { termOf } from '@quorate/store/internal-rows'
import { z } from 'zod'
import type { Cluster } from '../../state/cluster.ts'
import { ConfigResource } from '../../state/configs.ts'
import { type EarlyFencing, earlyFencingOff, earlyFencings } from '../../state/early-fencings.ts'
import { asRead } from '../configs/config-type.ts'
import { configByTopic, topicDefault } from '../configs/effective.ts'
import type { Settings } from '../settings.ts'
import { fence, fencing } from './fence.ts'
import { goOn } from './sweep.ts'

const request = {
  brokerId: z.int(),
  brokerEpoch: z.int(),
  /** The broker that it cannot reach. */
  peerId: z.int(),
  peerEpoch: z.int(),
  /** The result of its last report. The caller has since waited for the peer's heartbeat, and has failed to reach it again. */
  prompt: z.int().optional(),
}

const unclean = 'unclean.leader.election.enable'
/** A voter samples them once a second. */
const maxListed = 20

/**
 * Fences a broker before its session expires, if another cannot reach it and it ignores the controller. The first report prompts its
 * heartbeat, and the second fences it if none has come. It may still be serving, so report only a broker that needs no lease, as
 * a server of `shards` does with `watchesPeers`.
 *
 * @returns `prompt`, for the next report. Without it there is nothing more to report: the peer is fenced, has sent a heartbeat or has
 *   another epoch, or some config enables unclean elections.
 *
 * Refuses with STALE_BROKER_EPOCH: the caller must register again.
 */
export const reportUnreachable = ({ partitionsInTurn }: Settings) =>
  command(fencing, request, (tx, { brokerId, brokerEpoch, peerId, peerEpoch, prompt }, at) => {
    const done: { readonly prompt?: number } = {}
    if (tx.brokers.get(brokerId)?.brokerEpoch !== brokerEpoch)
      return refuse('STALE_BROKER_EPOCH', {
        message: `broker ${brokerId} is not registered with this epoch; it must register again`,
      })
    const peer = tx.brokers.get(peerId)
    if (peer?.brokerEpoch !== peerEpoch) return done
    if (peer.fenced) return tx.sweeping.own.has(peerId) && goOn(tx, peerId, partitionsInTurn) ? again : done
    const heard = tx.heartbeats.get(peerId)!
    const isUnanswered = prompt !== undefined && prompt === heard.prompt
    const topicName = uncleanConfig(tx, isUnanswered)
    const term = termOf(at)
    if (topicName !== undefined) {
      earlyFencingOff.set(tx, '', { term, topicName })
      return done
    }
    if (isUnanswered) {
      earlyFencingOff.delete(tx)
      note(tx, { brokerId: peerId, reporterId: brokerId, term })
      return fence(tx, peer, partitionsInTurn) ? again : done
    }
    // A new controller prompts again, because the peer may have answered the previous one.
    if (prompt !== undefined && heard.isOwn) return done
    // The offset of the prompt's record identifies it, also among controllers.
    const prompted: typeof done = { prompt: heard.prompt ?? at.offset }
    if (heard.prompt !== undefined) return prompted
    tx.heartbeats.set(peerId, { ...heard, ...prompted })
    tx.silences.set({ brokerId: peerId, silentMs: Math.floor(at.up - heard.atMs) })
    return prompted
  })

/**
 * A topic that enables unclean elections, or `null` if the cluster's default does. Such an election follows a fencing at once, and would
 * lose writes to an absence that the session outlasts.
 *
 * @param isThorough - reads all configs, unless the topic that was found last still enables them. Only a fencing needs that
 */
function uncleanConfig(tx: Cluster, isThorough: boolean): string | null | undefined {
  if (topicDefault(tx, unclean) === 'true') return null
  const valueOf = configByTopic(tx, unclean)
  const last = earlyFencingOff.get(tx)?.topicName
  if (typeof last === 'string' && valueOf(last) === 'true') return last
  if (!isThorough) return undefined
  for (const { resourceType, resourceName, name, value } of tx.configs)
    if (name === unclean && resourceType === ConfigResource.topic && asRead('BOOLEAN', value) === 'true')
      return resourceName
  return undefined
}

function note(tx: Cluster, fenced: EarlyFencing): void {
  const { count = 0, last = [] } = earlyFencings.get(tx) ?? {}
  earlyFencings.set(tx, '', { count: count + 1, last: [...last, fenced].slice(-maxListed) })
}
