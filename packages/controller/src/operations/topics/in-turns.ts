import { type Again, again, type CommandAt } from '@quorate/store/core'
import type { Cluster } from '../../state/cluster.ts'

/** Milliseconds after which a request is abandoned if its caller never retried it on the next leader. */
const givenUpAfterMs = 86_400_000

/** The results of a request's earlier steps, in order. */
export function earlierTurns(
  { turns }: Pick<Cluster, 'turns'>,
  { callId }: Pick<CommandAt, 'callId'>,
): readonly unknown[] {
  // Most requests take one step, so the table is usually empty.
  return turns.size === 0 ? [] : Array.from(turns.prefix([callId]), ({ outcome }) => outcome)
}

/** Ends step `turn` of a request, so that other commands can run. */
export function endTurn(
  { turns }: Pick<Cluster, 'turns'>,
  at: CommandAt,
  turn: number,
  outcome: unknown,
): Again {
  const { callId, now } = at
  if (turn === 0) {
    for (const old of turns) {
      if (old.takenAt < now - givenUpAfterMs) turns.delete([old.callId, old.turn])
    }
  }
  turns.set({ callId, turn, takenAt: now, outcome })
  return again
}

/** Deletes the steps of a completed request. */
export function forgetTurns({ turns }: Pick<Cluster, 'turns'>, { callId }: CommandAt, count: number): void {
  for (let turn = 0; turn < count; turn += 1) turns.delete([callId, turn])
}

/**
 * Processes the items of a request in order, in as many steps as needed.
 *
 * @param most - the number of items, plus partitions created or deleted with them, that ends a step
 * @param answer - processes one item atomically; it receives the earlier results
 */
export function inTurns<Item, Answer>(
  tx: Pick<Cluster, 'turns' | 'partitions'>,
  at: CommandAt,
  most: number,
  items: readonly Item[],
  answer: (item: Item, before: readonly Answer[]) => Answer,
): readonly Answer[] | Again {
  const earlier = earlierTurns(tx, at) as readonly (readonly Answer[])[]
  const answers: Answer[] = earlier.length === 0 ? [] : earlier.flat()
  const first = answers.length
  let left = most
  for (const item of items.slice(first)) {
    if (left <= 0) return endTurn(tx, at, earlier.length, answers.slice(first))
    const { size } = tx.partitions
    answers.push(answer(item, answers))
    left -= 1 + Math.abs(tx.partitions.size - size)
  }
  forgetTurns(tx, at, earlier.length)
  return answers
}
