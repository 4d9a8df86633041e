import { silentLogger } from '@quorate/base'
import type { HealthCheck } from '@quorate/store/internal'
import type { cluster } from '../../state/cluster.ts'
import { earlyFencingOff, earlyFencings } from '../../state/early-fencings.ts'

/** Logs and counts the results of `reportUnreachable`, for one node. It reads committed rows, because a command cannot log. */
export function earlyFencingHealth(): HealthCheck<typeof cluster> {
  let known: { readonly count: number; readonly offTerm: number | undefined } | undefined
  return ({ image, isLeader, term, logger = silentLogger }) => {
    // A definition may have this table under another name.
    if (!('configs' in image)) return { gauges: [], troubles: [] }
    const { count = 0, last = [] } = earlyFencings.get(image) ?? {}
    const off = earlyFencingOff.get(image)
    // What happened before this node started is no news. But it may have led for up to a second before its first check.
    const isOwn = (row: { readonly term: number }): boolean => isLeader && row.term === term
    known ??= { count: count - last.filter(isOwn).length, offTerm: off && !isOwn(off) ? off.term : undefined }
    for (const { brokerId, reporterId } of count > known.count ? last.slice(known.count - count) : [])
      logger.warn(
        { brokerId, reporterId },
        `broker ${brokerId} was fenced before its session expired: broker ${reporterId} could not reach it, and it sent no heartbeat when prompted`,
      )
    if (off !== undefined && off.term !== known.offTerm) {
      const { topicName } = off
      logger.warn(
        { topicName },
        `early fencing is off, because ${topicName === null ? "the cluster's default" : `the topic ${topicName}`} sets unclean.leader.election.enable; every dead broker keeps its leaderships until its session expires`,
      )
    }
    known = { count, offTerm: off?.term }
    const help = 'Times that a broker was fenced before its session expired, since the cluster began'
    return { gauges: [{ name: 'controller_early_fencings', help, value: count }], troubles: [] }
  }
}
