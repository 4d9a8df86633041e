import { redact, tlsTraitsOf } from '@quorate/base/internal'
import type { Address } from '@quorate/transport'
import { sharedListenerOf } from '../../backends/shared/shared-ordering.ts'
import { listenersOf, type NodeListener } from './listeners.ts'
import type { ValidOptions } from './options.ts'

const inTransport = '`transport: tcp({ tls })`'
const inAuthentication = '`authentication`'
const inStore = 'the options of `openStore`'

/** Where each security option has an effect. Other unknown keys may be the program's own. */
const homes = {
  tls: inTransport,
  ssl: inTransport,
  authorities: inTransport,
  requireClientCertificate: inTransport,
  transport: 'the options of a listener',
  authentication: 'the options of a listener',
  identify: inAuthentication,
  mechanisms: inAuthentication,
  saslMechanisms: '`authentication.mechanisms`',
  loginLifetimeMs: inAuthentication,
  authorization: inStore,
  credentials: inStore,
  nodeOf: inStore,
  isAllowed: "the store's `authorization`",
  commandNeeds: "the store's `authorization`",
} as const

/** Warns of options that leave a node less secure than they suggest. A listener that names its `transport` is open on purpose. */
export function warnIfHalfSecured(options: ValidOptions): void {
  const listeners = listenersOf(options)
  const hasLogins = listeners.some(({ authentication }) => authentication)
  const hasPasswords = listeners.some(({ authentication }) => authentication?.mechanisms?.length)
  const warnOfOpen = (listen: Address, why: string): void => {
    const address = redact(listen)
    // A plain `tcp()` would take the inherited TLS from the listener.
    const declaration =
      options.kind === 'member' && options.transport
        ? "repeat the node's `transport` in its options"
        : 'name its transport, as in `transport: tcp()`'
    const message = `the listener at ${address} ${why}. If it is open on purpose, ${declaration}`
    options.logger.warn({ code: 'STORE_LISTENER_OPEN', address }, message)
  }
  for (const listener of listeners) {
    warnOfIgnored(listener, options)
    const { listen, transport, authentication, declared } = listener
    if (listen === undefined || authentication || declared.transport) continue
    const requiresCertificate = transport && tlsTraitsOf(transport)?.requiresCertificate
    // A transport of the program's own may check its clients. Mutual TLS that suffices for the nodes does so for clients.
    const isOpen = requiresCertificate
      ? options.kind === 'member' && Boolean(options.authentication?.mechanisms?.length)
      : hasPasswords || (hasLogins && (transport === undefined || requiresCertificate === false))
    if (isOpen)
      warnOfOpen(listen, 'needs no login, although another listener does; give it its own `authentication`')
  }
  const shared = options.kind === 'ordered' ? sharedListenerOf(options.log) : undefined
  if (shared?.listen !== undefined && shared.transport === undefined && (options.authorization || hasLogins))
    warnOfOpen(
      shared.listen,
      "is the log backend's, and runs every command without a login or `authorization`; give the backend `transport: tcp({ tls })`, with an authority for nodes alone",
    )
}

function warnOfIgnored(listener: NodeListener, options: ValidOptions): void {
  const { listen = 'this node', declared, transport, authentication, isForClients } = listener
  const { authorization, logger } = options
  const address = redact(listen)
  const tls = tlsTraitsOf(transport)
  // A program may spread one object into several places, so a copy of what applies anyway is no mistake.
  const inEffect: Readonly<Record<string, unknown>> = {
    ...options,
    transport,
    authentication,
    identify: authentication?.identify,
    mechanisms: authentication?.mechanisms,
    loginLifetimeMs: authentication?.loginLifetimeMs,
    isAllowed: authorization?.isAllowed,
    commandNeeds: authorization?.commandNeeds,
    requireClientCertificate: tls?.requiresCertificate,
  }
  const places = {
    '': isForClients && declared,
    'authentication.': authentication,
    'authorization.': (!isForClients || options.kind !== 'member') && authorization,
    'raft.': !isForClients && options.kind === 'member' && options.raft,
  }
  for (const [prefix, place] of Object.entries(places)) {
    // The fields of a class are its own state.
    if (!place || Object.getPrototypeOf(Object.getPrototypeOf(place) ?? place) !== null) continue
    for (const [name, home] of Object.entries(homes)) {
      const value: unknown = Reflect.get(place, name)
      if (!value || value === inEffect[name]) continue
      // An empty list is the default of a config file, and protects nothing.
      if (Array.isArray(value) && value.length === 0) continue
      // Beside its rules, a program may keep its users under that name.
      if (name === 'credentials' && prefix !== '' && !('begin' in Object(value))) continue
      // Its transport may have been built from them.
      if (home === inTransport && name !== 'requireClientCertificate' && tls && declared.transport) continue
      const option = prefix + name
      const message = `the listener at ${address} ignores \`${option}\`; move it into ${home}`
      logger.warn({ code: 'STORE_OPTION_IGNORED', option, address }, message)
    }
  }
}
