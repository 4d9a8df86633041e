import { isDeepStrictEqual } from 'node:util'

/** A random boolean is taken for a constant once in 2^31 starts. */
const samples = 32

/**
 * Whether a default is the same on every call. A constant default is left out of records; any other is stored with each row.
 *
 * zod does not reveal whether it was given a function, and `() => []` must count as a constant in any case. So the default
 * is sampled, and watched for reading the clock: `() => new Date().getFullYear()` gives equal samples.
 */
export function isConstantDefault(make: () => unknown): boolean {
  const { value, readsClock } = watchingClock(make)
  if (readsClock) return false
  // `default(Date.now)` holds the function itself, so the watch does not see it. If the value could be a time, let the clock advance.
  if (typeof value === 'number' && value > 1e12) {
    // Under a test's fake timers it does not advance.
    if (value === Date.now()) return false
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 2)
  }
  for (let i = 1; i < samples; i++) if (!isDeepStrictEqual(make(), value)) return false
  return true
}

/** `Date` and `Temporal.Now` are replaced only for the duration of one synchronous call, and behave as usual meanwhile. */
function watchingClock(make: () => unknown): { readonly value: unknown; readonly readsClock: boolean } {
  const original = Date
  let readsClock = false
  const watched = new Proxy(original, {
    construct(target, parts) {
      readsClock ||= parts.length === 0
      return Reflect.construct(target, parts) as Date
    },
    apply(target) {
      readsClock = true
      return target()
    },
    get(target, name) {
      readsClock ||= name === 'now'
      return Reflect.get(target, name) as unknown
    },
  })
  // Some browsers lack Temporal.
  const temporal = (Reflect.get(globalThis, 'Temporal') ?? { Now: {} }) as { Now: object }
  const { Now } = temporal
  const get = (target: object, name: PropertyKey): unknown => (
    (readsClock ||= name !== 'timeZoneId'),
    Reflect.get(target, name)
  )
  Reflect.set(temporal, 'Now', new Proxy(Now, { get }))
  Reflect.set(globalThis, 'Date', watched)
  try {
    return { value: make(), readsClock }
  } finally {
    Reflect.set(globalThis, 'Date', original)
    Reflect.set(temporal, 'Now', Now)
  }
}
