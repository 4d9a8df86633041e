/**
 * Time and chance in the hands of a test, for code that takes a `Clock` and a `Random`; and TCP ports for its nodes.
 *
 * @packageDocumentation
 */
export { freeAddress, freePort } from './free-port.ts'
export { manualClock } from './manual-clock.ts'
export type { ManualClock, ManualClockOptions } from './manual-clock.ts'
export { seededRandom } from './seeded-random.ts'
export type { SeededRandom } from './seeded-random.ts'
