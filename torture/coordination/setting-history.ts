import type { Operation } from '../campaign/history.ts'
import type { SettingCall } from './protocol.ts'

/**
 * The operations on settings, in the form that the order checks need. An unknown outcome is resolved if a client later saw the
 * value, which may be the only trace of a killed process's last call.
 */
export function historyOf(calls: readonly SettingCall[]): readonly Operation[] {
  const met = new Map<string, number>()
  const untold = new Map<string, Operation>()
  for (const { path: key, expected } of calls) {
    if (expected?.value === undefined) continue
    const { value: written, revision } = expected
    met.set(written, revision)
    untold.set(written, { key, type: 'write', written, invokedMs: 0, outcome: 'done', revision })
  }
  for (const { value } of calls) untold.delete(value)
  const told = calls.map(({ path, value, expected, invokedMs, returnedMs, outcome, revision }): Operation => {
    const operation = {
      key: path,
      type: expected === undefined ? ('write' as const) : ('compare-and-set' as const),
      written: value,
      ...(expected === undefined ? {} : { expected: expected.revision === 0 ? null : expected.revision }),
      invokedMs,
      ...(returnedMs === undefined ? {} : { returnedMs }),
    }
    if (outcome === 'not done') return { ...operation, outcome: 'refused' }
    // Revision 0 stands for no value.
    if (outcome === 'conflict') return { ...operation, outcome, ...(revision ? { revision } : {}) }
    const known = revision ?? met.get(value)
    return known === undefined
      ? { ...operation, outcome: 'unknown' }
      : { ...operation, outcome: 'done', revision: known }
  })
  return [
    ...told,
    ...Array.from(untold.values(), (operation) => ({ ...operation, invokedMs: earliestMs(operation, told) })),
  ]
}

/** A change took effect after all before it in the log were called. Were it open from the start, the search would carry it all the way. */
function earliestMs({ revision = 0 }: Operation, told: readonly Operation[]): number {
  return told
    .filter((other) => other.outcome === 'done' && other.revision! < revision)
    .reduce((latestMs, { invokedMs }) => Math.max(latestMs, invokedMs), 0)
}
