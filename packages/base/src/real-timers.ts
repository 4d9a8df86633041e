/*
 * The machine's timers, captured when this module loads. A test's fake timers must not reach them: a timer that is armed on a
 * fake clock is discarded with that clock, and the loop that waits for it would never continue.
 */

/** The fakes of Jest and Vitest may be installed already. Each then points to its clock, which holds the original. */
function original<Value>(name: string, value: Value): Value {
  const { clock } = (value ?? {}) as { readonly clock?: Readonly<Record<string, Value | undefined>> }
  return clock?.[`_${name}`] ?? value
}

// A browser has neither `setImmediate` nor `process`, but can load this module.
const hasImmediate = typeof setImmediate === 'function'
const realPerformance = original('performance', performance)
const microtask = original('queueMicrotask', queueMicrotask)
const tick =
  typeof process === 'object'
    ? original('nextTick', (process as { nextTick: typeof microtask }).nextTick)
    : microtask

export const realSetTimeout: typeof setTimeout = original('setTimeout', setTimeout)
export const realClearTimeout: typeof clearTimeout = original('clearTimeout', clearTimeout)
export const realSetImmediate = (
  hasImmediate ? original('setImmediate', setImmediate) : realSetTimeout
) as typeof setImmediate
export const realClearImmediate = (
  typeof clearImmediate === 'function' ? original('clearImmediate', clearImmediate) : realClearTimeout
) as typeof clearImmediate
export const realNow: () => number = realPerformance.now.bind(realPerformance)
export const realWallTime: () => number = original('Date', Date).now

/** Schedules work within the current event-loop tick, even while a test framework fakes these functions. @internal */
export const defer = {
  /** `queueMicrotask` */
  microtask: (action: () => void): void => microtask(action),
  /** `process.nextTick` */
  tick: (action: () => void): void => tick(action),
} as const
