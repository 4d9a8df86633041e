import { expiresSoon } from '@quorate/base/internal'
import type { Transport } from '@quorate/transport'
import type { Trouble } from '../../problems/problem.ts'

/** The certificates of `transports` that have expired, or soon will. */
export function certificateTroubles(
  transports: readonly Transport[],
  nodeId: number,
  nowMs: number,
): Trouble[] {
  return transports.flatMap((transport): Trouble[] => {
    const { fromMs = 0, untilMs = Infinity } = transport.certificateValidity?.() ?? {}
    if (!expiresSoon(fromMs, untilMs, nowMs)) return []
    const hasExpired = nowMs > untilMs
    const what = `${hasExpired ? 'has expired' : 'expires'} at ${new Date(untilMs).toISOString()}`
    return [
      {
        code: hasExpired ? 'STORE_CERTIFICATE_EXPIRED' : 'STORE_CERTIFICATE_EXPIRING',
        message: `the certificate of node ${nodeId}, or of its authority, ${what}, and new connections fail from then on; renew it`,
        details: { expiresAtMs: untilMs },
      },
    ]
  })
}
