import { onceKeyPrefix, type Operation } from '../campaign/history.ts'
import { type Disorder, notLinearizable, outOfOrder } from '../campaign/order.ts'

/** What must never be seen. */
export interface Violation extends Omit<Disorder, 'rule'> {
  readonly rule: 'lost' | 'refused and done' | Disorder['rule']
}

/** What a key holds in the end; `undefined` is nothing. */
export type FinalState = ReadonlyMap<
  string,
  { readonly value: string; readonly revision: number } | undefined
>

/** Everything that is wrong with what clients saw. */
export function judge(history: readonly Operation[], final: FinalState): readonly Violation[] {
  return [...lostAndRefused(history, final), ...outOfOrder(history), ...notLinearizable(history)]
}

/** Keys that were written once: acknowledged ones must exist, and refused ones must not. */
function* lostAndRefused(history: readonly Operation[], final: FinalState): Iterable<Violation> {
  for (const operation of history) {
    const { key, outcome, written, revision } = operation
    if (!key.startsWith(onceKeyPrefix)) continue
    const found = final.get(key)
    const isThere = found?.value === written && (revision === undefined || found?.revision === revision)
    if (outcome === 'done' && !isThere)
      yield { rule: 'lost', what: `${key} was acknowledged`, operations: [operation] }
    if (outcome === 'refused' && found !== undefined) {
      yield { rule: 'refused and done', what: `${key} was refused`, operations: [operation] }
    }
  }
}
