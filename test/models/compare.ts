import { deepStrictEqual } from 'node:assert/strict'
import { inspect } from 'node:util'
import { type Clock, errorCode, systemClock } from '@quorate/base'
import { type SeededRandom, seededRandom } from '@quorate/base/testing'
import { drawText } from '@quorate/testkit'
import type { Test } from 'tap'

/** A call, with the name and arguments that a failure prints. */
export type Call<Port> = readonly [what: unknown, run: (port: Port) => unknown]

/** A port with its two implementations. */
export interface Comparison<Port> {
  /** Each is called for every start, and finds what the earlier ones have stored. */
  readonly real: () => Port | Promise<Port>
  readonly model: () => Port | Promise<Port>
  readonly stop?: (port: Port) => unknown
  /** Draws the next call. It may look at the model, but not change it. */
  readonly draw: (random: SeededRandom, model: Port) => Call<Port> | Promise<Call<Port>>
  /** Reads everything, after each start and before each stop. */
  readonly contents?: (port: Port) => unknown
  /** @default 5 */
  readonly starts?: number
  /** Calls after each start. @default 40 */
  readonly calls?: number
}

/** The models wait for their disks and links on a clock. This one keeps the order of their steps, but not the delays. */
export const hastyClock: Clock = {
  now: () => systemClock.now(),
  wallTime: () => systemClock.wallTime(),
  setTimer(delayMs, callback) {
    if (delayMs >= 1_000) return systemClock.setTimer(delayMs, callback)
    const immediate = setImmediate(callback)
    return () => clearImmediate(immediate)
  },
}

/** Makes the same drawn calls on both, and compares each result or error. The variable `SEED` selects other calls. */
export async function compare<Port>(t: Test, comparison: Comparison<Port>): Promise<void> {
  const { draw, stop, contents, starts = 5, calls = 40 } = comparison
  const random = seededRandom(Number(process.env['SEED'] ?? 1))
  let succeeded = 0
  for (let start = 0; start < starts; start++) {
    const [real, model] = [await comparison.real(), await comparison.model()]
    const check = async ([what, run]: Call<Port>): Promise<boolean> => {
      const [ofReal, ofModel] = [await outcomeOf(() => run(real)), await outcomeOf(() => run(model))]
      const call = inspect(what, { depth: 4, maxArrayLength: 8 })
      deepStrictEqual({ start, call, ...ofModel }, { start, call, ...ofReal })
      return 'result' in ofReal
    }
    try {
      if (contents !== undefined) await check(['the contents after the start', contents])
      for (let call = 0; call < calls; call++) succeeded += Number(await check(await draw(random, model)))
      if (contents !== undefined) await check(['the contents before the stop', contents])
    } finally {
      for (const port of [real, model]) await stop?.(port)
    }
  }
  t.ok(
    succeeded > (starts * calls) / 2,
    `they agree on ${starts * calls} calls, of which ${succeeded} succeed`,
  )
}

/** Draws bytes that are text, so that they break a layer which takes them for a string. */
export function drawBytes(random: SeededRandom, maxBytes: number, minBytes = 0): Uint8Array {
  const bytes = new TextEncoder().encode(drawText(random, maxBytes, minBytes))
  return random.chance(0.3) ? bytes.map((byte) => ~byte) : bytes
}

async function outcomeOf(run: () => unknown): Promise<{ result: unknown } | { error: string }> {
  try {
    return { result: plain(await run()) }
  } catch (error) {
    return { error: errorCode(error) ?? (error as Error).name }
  }
}

/** No port promises the class of its results, or tells an absent field from an undefined one. */
function plain(value: unknown): unknown {
  if (value instanceof Uint8Array) return Buffer.from(value).toString('hex')
  if (Array.isArray(value)) return value.map(plain)
  if (typeof value !== 'object' || value === null) return value
  const fields = Object.entries(value).filter(([, field]) => field !== undefined)
  return Object.fromEntries(fields.map(([name, field]) => [name, plain(field)]))
}
