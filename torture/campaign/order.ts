import { checkLinearizability, type RegisterOperation } from '@quorate/sim/linearizability'
import type { Operation } from './history.ts'

/** Operations that fit no order. */
export interface Disorder {
  readonly rule: 'out of order' | 'not linearizable'
  readonly what: string
  /** What there is to look at. */
  readonly operations: readonly Operation[]
}

/**
 * Revisions are offsets of one log, so they order all changes without a search: a call made after another returned comes after
 * it, and no read goes back.
 */
export function* outOfOrder(history: readonly Operation[]): Iterable<Disorder> {
  const changes = new Map<number, Operation>()
  const values = new Map<number, string>()
  for (const operation of history) {
    const { type, outcome, revision, written, read } = operation
    if (outcome !== 'done' || revision === undefined) continue
    const other = type === 'read' ? undefined : changes.get(revision)
    if (other !== undefined) {
      yield {
        rule: 'out of order',
        what: `two changes at offset ${revision}`,
        operations: [other, operation],
      }
    }
    if (type !== 'read') changes.set(revision, operation)
    const value = type === 'read' ? read : written
    if (value === undefined) continue
    if ((values.get(revision) ?? value) !== value) {
      yield { rule: 'out of order', what: `two values at offset ${revision}`, operations: [operation] }
    }
    values.set(revision, value)
  }
  yield* outOfRealTime(history)
}

function* outOfRealTime(history: readonly Operation[]): Iterable<Disorder> {
  const certain = history.filter(({ outcome, revision }) => outcome === 'done' && revision !== undefined)
  const moments = certain.flatMap((operation) => [
    { operation, atMs: operation.invokedMs, isReturn: false },
    { operation, atMs: operation.returnedMs ?? Infinity, isReturn: true },
  ])
  moments.sort((a, b) => a.atMs - b.atMs || Number(a.isReturn) - Number(b.isReturn))
  let newest: Operation | undefined
  const newestOfKey = new Map<string, Operation>()
  const before = new Map<Operation, Operation | undefined>()
  for (const { operation, isReturn } of moments) {
    const { key, type, revision = 0 } = operation
    const isRead = type === 'read'
    if (!isReturn) {
      before.set(operation, isRead ? newestOfKey.get(key) : newest)
      continue
    }
    const earlier = before.get(operation)
    if (earlier !== undefined && (isRead ? earlier.revision! > revision : earlier.revision! >= revision)) {
      const what = `offset ${revision} after offset ${earlier.revision} had been seen`
      yield { rule: 'out of order', what, operations: [earlier, operation] }
    }
    if (!isRead && revision > (newest?.revision ?? -1)) newest = operation
    if (revision > (newestOfKey.get(key)?.revision ?? -1)) newestOfKey.set(key, operation)
  }
}

/** Each register on its own, by Wing and Gong's search, which knows nothing of offsets. */
export function* notLinearizable(history: readonly Operation[]): Iterable<Disorder> {
  const valueAt = new Map<number, string>()
  for (const { type, outcome, revision, written, read } of history) {
    const value = type === 'read' ? read : written
    if (outcome === 'done' && revision !== undefined && value !== undefined) valueAt.set(revision, value)
  }
  for (const [key, operations] of Map.groupBy(history, (operation) => operation.key)) {
    const result = checkLinearizability(
      operations.flatMap((operation) => registerOperation(operation, valueAt)),
    )
    if (result === 'linearizable') continue
    const what = result === 'unknown' ? `${key} took too long to check` : `${key} is not linearizable`
    yield { rule: 'not linearizable', what, operations }
  }
}

/** `operation` as the checker has it; nothing if it did nothing and saw nothing. */
function registerOperation(
  { key, type, written, expected, invokedMs, returnedMs, outcome, read, revision }: Operation,
  valueAt: ReadonlyMap<number, string>,
): RegisterOperation[] {
  const call = { key, invokedAt: invokedMs, ...(returnedMs === undefined ? {} : { returnedAt: returnedMs }) }
  if (outcome === 'refused') return []
  if (type === 'read') return outcome === 'done' ? [{ ...call, type: 'read', value: read }] : []
  if (outcome === 'conflict') {
    // It read the conflicting value. The writer of that value is known only if a client observed it.
    const met = revision === undefined ? undefined : valueAt.get(revision)
    return revision !== undefined && met === undefined ? [] : [{ ...call, type: 'read', value: met }]
  }
  if (type !== 'compare-and-set') return [{ ...call, type: 'write', value: written }]
  return [{ ...call, type, value: written, expected: valueAt.get(expected ?? -1) }]
}
