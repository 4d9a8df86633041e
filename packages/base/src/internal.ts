/**
 * What only Quorate's own packages need. These names are outside the compatibility promise: any release may change or remove them.
 *
 * @packageDocumentation
 */
export { expiresSoon } from './expires-soon.ts'
export { isInstance } from './is-instance.ts'
export { isPlainObject } from './is-plain-object.ts'
export { kindOf } from './kind-of.ts'
export { onlyOptions } from './only-options.ts'
export { defer } from './real-timers.ts'
export { errorMessage, errorText, inspected, propertyOf } from './thrown-text.ts'
export { processWarnings } from './warning-logger.ts'
export { withDefaults } from './with-defaults.ts'
export { within } from './within.ts'
export { maxPayloadBytes } from './frame-limit.ts'
export { TransferPace } from './transfer-pace.ts'
export { overlapsSnapshots } from './overlaps-snapshots.ts'
export { type QuorumHooks, quorumHooks } from './quorum-hooks.ts'
export { redact, redactMessage } from './redact.ts'
export { type TlsTraits, tlsTraits, tlsTraitsOf } from './tls-traits.ts'
