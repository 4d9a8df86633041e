import type { Clock, Logger } from '@quorate/base'
import { secretModeOf } from '@quorate/base/internal'
import type { Controller } from '@quorate/controller'
import type { Image } from '@quorate/store'
import { certificatePrincipals } from '@quorate/transport'
import { tcp } from '@quorate/transport-tcp'
import type { Monitor } from '../http/monitor.ts'
import type { AclAuthorization } from './acl-authorization.ts'
import type { NodeOptions } from './options.ts'
import { userMechanisms } from './user-mechanisms.ts'

interface HttpContext {
  readonly authorization: AclAuthorization | undefined
  readonly imageOf: () => Image<Controller> | undefined
  readonly clock: Clock
  readonly logger: Logger
}

/** Opens the HTTP listener with the node's users and ACLs, if `http` is set. Only then is the Prometheus client loaded. */
export async function openHttp(
  { http, roles, authentication, transport, saslMechanisms = [] }: NodeOptions,
  { authorization, imageOf, clock, logger }: HttpContext,
): Promise<Monitor | undefined> {
  if (http === undefined) return undefined
  const hasPasswords = saslMechanisms.length > 0
  const isSecured = hasPasswords || authentication !== undefined || authorization !== undefined
  if (isSecured && http.tls === undefined)
    logger.warn(
      {},
      '/metrics and the console refuse every client: this node requires authentication, which needs `http.tls`',
    )
  const security = {
    certificateRules: [
      authentication?.identify
        ? { identify: authentication.identify, transport }
        : { identify: certificatePrincipals() },
    ],
    passwords: hasPasswords ? userMechanisms(['PLAIN'], imageOf)[0] : undefined,
    isAllowed: authorization?.isAllowed ?? (() => true),
  }
  const { openMonitor } = await import('../http/monitor.ts')
  const trustedNetwork =
    http.trustedNetwork ?? (secretModeOf(transport) ?? secretModeOf(tcp()))?.trustsNetwork
  const monitor = await openMonitor(
    { ...http, trustedNetwork },
    {
      isBroker: roles.includes('broker'),
      security: isSecured || http.tls !== undefined ? security : undefined,
      clock,
      logger,
    },
  )
  logger.info({ address: monitor.address }, 'serving HTTP')
  return monitor
}
