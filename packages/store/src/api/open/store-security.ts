import { secretModeOf, tlsTraitsOf } from '@quorate/base/internal'
import { listenersOf } from './listeners.ts'
import type { ValidOptions } from './options.ts'

/** How a store protects its connections, so that a server beside it can refuse to start if it does less. */
interface StoreSecurity {
  readonly hasSecret: boolean
  readonly hasTls: boolean
  readonly requiresCertificate: boolean
  readonly hasLogins: boolean
}

const securities = new WeakMap<object, StoreSecurity>()

export function recordSecurity(store: object, options: ValidOptions): void {
  const listeners = listenersOf(options)
  const traits = listeners.flatMap(({ transport }) => tlsTraitsOf(transport) ?? [])
  const logsIn = options.kind === 'member' && options.credentials !== undefined
  securities.set(store, {
    hasSecret: listeners.some(({ transport }) => secretModeOf(transport)?.requiresSecret),
    hasTls: traits.length > 0,
    requiresCertificate: traits.some(({ requiresCertificate }) => requiresCertificate),
    hasLogins: logsIn || listeners.some(({ authentication }) => authentication !== undefined),
  })
}

/** Undefined unless `openStore`, a restore or a move has returned `store`. */
export function securityOf(store: object): StoreSecurity | undefined {
  return securities.get(store)
}
