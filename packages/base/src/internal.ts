/**
 * What only Quorate's own packages need. These names are outside the compatibility promise: any release may change or remove them.
 *
 * @packageDocumentation
 */
export { expiresSoon } from './expires-soon.ts'
export { isInstance } from './is-instance.ts'
export { isPlainObject } from './is-plain-object.ts'
export { kindOf } from './kind-of.ts'
export { namesOf, onlyOptions } from './only-options.ts'
export { defer } from './real-timers.ts'
export { errorMessage, errorText, inspected, propertyOf } from './thrown-text.ts'
export { processWarnings, warningLogger } from './warning-logger.ts'
export { withDefaults } from './with-defaults.ts'
export { within } from './within.ts'
export { maxPayloadBytes } from './frame-limit.ts'
export { TransferPace } from './transfer-pace.ts'
export { overlapsSnapshots } from './overlaps-snapshots.ts'
export { type QuorumHooks, quorumHooks } from './quorum-hooks.ts'
export { redact, redactMessage } from './redact.ts'
export {
  asSecretMismatch,
  secretMismatchOf,
  type SecretMode,
  secretMode,
  secretModeOf,
} from './secret-mode.ts'
export { assertSecurityInPlace } from './security-in-place.ts'
export { type TlsTraits, tlsTraits, tlsTraitsOf } from './tls-traits.ts'
export { type Closers, closers } from './closers.ts'
export { NewestValue } from './newest-value.ts'
export { Turn, afterOthers, afterSending } from './turn.ts'
export { assertInvariant } from './invariant.ts'
export { backgroundClock } from './clock.ts'
export { childLogger, loggerOption } from './logger.ts'
export { guardedMetrics } from './guarded-metrics.ts'
export { limitRepeats } from './limit-repeats.ts'
export { raceSignal } from './race-signal.ts'
export { randomId } from './random-id.ts'
export { readSafeInteger, writeSafeInteger } from './safe-integer.ts'
export { withoutStack } from './without-stack.ts'
