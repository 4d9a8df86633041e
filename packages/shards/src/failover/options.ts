import { flag, number, optional } from '@quorate/base'
import { defaultSessionTimeoutMs } from '@quorate/broker/internal-shards'
import { peerTimeoutLimits } from '../protocol/watch-api.ts'

export const peerWatchChecks = {
  watchesPeers: optional(flag),
  peerTimeoutMs: optional(number(peerTimeoutLimits)),
}

interface Given {
  readonly watchesPeers?: boolean | undefined
  readonly peerTimeoutMs?: number | undefined
  readonly sessionTimeoutMs?: number | undefined
}

/** @throws TypeError for a `peerTimeoutMs` that could have no effect */
export function checkPeerWatch(
  caller: string,
  { watchesPeers, peerTimeoutMs, sessionTimeoutMs = defaultSessionTimeoutMs }: Given,
): void {
  if (peerTimeoutMs === undefined) return
  if (watchesPeers === false)
    throw new TypeError(`${caller}: invalid options: peerTimeoutMs needs watchesPeers`)
  if (peerTimeoutMs >= sessionTimeoutMs)
    throw new TypeError(
      `${caller}: invalid options: peerTimeoutMs must be below sessionTimeoutMs, which is ${sessionTimeoutMs}`,
    )
}
