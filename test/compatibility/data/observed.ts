import assert from 'node:assert/strict'
import { type Clock, silentLogger, systemClock } from '@quorate/base'

/** Idempotency keys expire and purges begin with time, so the fixtures are written and read on fixed days. */
export function onDay(day: number): { clock: Clock; history: 'permanent' } {
  const shiftMs = 1_700_000_000_000 + day * 86_400_000 - systemClock.wallTime()
  return { clock: { ...systemClock, wallTime: () => systemClock.wallTime() + shiftMs }, history: 'permanent' }
}

/**
 * Options that collect what a store reports. A store rebuilds derived files that it cannot read, so equal contents do not show
 * that it has read them. Declare this before the store: its disposal fails if the store has warned.
 *
 * @param expected - the codes of warnings that are allowed
 */
export function observed(...expected: string[]) {
  const warnings: string[] = []
  const reports = new Map<string, number[]>()
  const valuesOf = (name: string) => reports.get(name) ?? []
  const warn = (fields: object, message: string) => {
    if (!expected.includes(Reflect.get(fields, 'code'))) warnings.push(message)
  }
  const seen = {
    options: {
      logger: { ...silentLogger, warn, error: warn },
      metrics: { set: report, add: report, record: report },
    },
    /** Each value of a gauge, or each increase of a counter. */
    valuesOf,
    onReport: (_name: string, _value: number): unknown => undefined,
    [Symbol.dispose]: () => assert.deepEqual(warnings, []),
  }
  function report(name: string, value: number) {
    reports.set(name, [...valuesOf(name), value])
    seen.onReport(name, value)
  }
  return seen
}

export type Observed = ReturnType<typeof observed>
