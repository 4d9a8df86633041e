import { assertSecurityInPlace, redact, tlsTraitsOf } from '@quorate/base/internal'
import type { Address } from '@quorate/transport'
import { sharedListenerOf } from '../../backends/shared/shared-ordering.ts'
import { StoreError } from '../../errors.ts'
import { listenersOf, type NodeListener } from './listeners.ts'
import type { ValidOptions } from './options.ts'

/**
 * Refuses options that leave a node less secure than they suggest. A listener that names its `transport` is open on purpose.
 *
 * @throws STORE_LISTENER_OPEN; TypeError for a misplaced security option
 */
export function assertNotHalfSecured(options: ValidOptions, caller: string): void {
  const listeners = listenersOf(options)
  const hasLogins = listeners.some(({ authentication }) => authentication)
  const hasPasswords = listeners.some(({ authentication }) => authentication?.mechanisms?.length)
  const refusal = (listen: Address, why: string): StoreError => {
    const address = redact(listen)
    // A plain `tcp()` would take the inherited TLS from the listener.
    const declaration =
      options.kind === 'member' && options.transport
        ? "repeat the node's `transport` in its options"
        : 'name its transport, as in `transport: tcp()`'
    const message = `the listener at ${address} ${why}. If it is open on purpose, ${declaration}`
    return new StoreError('STORE_LISTENER_OPEN', message, { address })
  }
  for (const listener of listeners) {
    const { listen, transport, authentication, declared } = listener
    // The store has one `authorization`, which may share an object with the node's own `authentication`.
    const authorization =
      listener.isForClients && options.kind === 'member' ? undefined : options.authorization
    assertSecurityInPlace(caller, { authentication, authorization }, inEffect(listener, options))
    if (listen === undefined || authentication || declared.transport) continue
    const requiresCertificate = transport && tlsTraitsOf(transport)?.requiresCertificate
    // A transport of the program's own may check its clients. Mutual TLS that suffices for the nodes does so for clients.
    const isOpen = requiresCertificate
      ? options.kind === 'member' && Boolean(options.authentication?.mechanisms?.length)
      : hasPasswords || (hasLogins && (transport === undefined || requiresCertificate === false))
    if (isOpen)
      throw refusal(
        listen,
        'needs no login, although another listener does; give it its own `authentication`',
      )
  }
  const shared = options.kind === 'ordered' ? sharedListenerOf(options.log) : undefined
  if (shared?.listen !== undefined && shared.transport === undefined && (options.authorization || hasLogins))
    throw refusal(
      shared.listen,
      "is the log backend's, and runs every command without a login or `authorization`; give the backend `transport: tcp({ secret })`, with a secret for nodes alone",
    )
}

/** The security options that apply to a listener. */
function inEffect(
  { transport, authentication, declared }: NodeListener,
  options: ValidOptions,
): Readonly<Record<string, unknown>> {
  const { authorization } = options
  const tls = tlsTraitsOf(transport)
  // The transport may have been built from those members.
  const hasOwnTls = tls !== undefined && declared.transport !== undefined
  return {
    transport,
    tls: hasOwnTls,
    ssl: hasOwnTls,
    authorities: hasOwnTls,
    requireClientCertificate: tls?.requiresCertificate,
    authentication,
    identify: authentication?.identify,
    mechanisms: authentication?.mechanisms,
    saslMechanisms: undefined,
    loginLifetimeMs: authentication?.loginLifetimeMs,
    credentials: options.kind === 'member' ? options.credentials : undefined,
    nodeOf: options.kind === 'member' ? options.nodeOf : undefined,
    authorization,
    isAllowed: authorization?.isAllowed,
    commandNeeds: authorization?.commandNeeds,
    consumerNeeds: authorization?.consumerNeeds,
    eraseNeeds: authorization?.eraseNeeds,
    eventNeeds: authorization?.eventNeeds,
    removeNeeds: authorization?.removeNeeds,
    rowNeeds: authorization?.rowNeeds,
  }
}
