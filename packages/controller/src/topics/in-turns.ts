import { type Again, again, type CommandAt } from '@quorate/store'
import type { Cluster } from '../cluster/cluster.ts'

/** Milliseconds after which a request is given up whose caller never asked the next leader for its answer. */
const givenUpAfterMs = 86_400_000

/** What a request has come to in its earlier turns, in their order. */
export function earlierTurns(
  { turns }: Pick<Cluster, 'turns'>,
  { callId }: Pick<CommandAt, 'callId'>,
): readonly unknown[] {
  // Most requests take one turn, and most of the time none takes more.
  return turns.size === 0 ? [] : Array.from(turns.prefix([callId]), ({ outcome }) => outcome)
}

/** Ends a turn of a request that has taken `turn` before: others come first. */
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

/** Forgets the turns of a request that has its answer. */
export function forgetTurns({ turns }: Pick<Cluster, 'turns'>, { callId }: CommandAt, count: number): void {
  for (let turn = 0; turn < count; turn += 1) turns.delete([callId, turn])
}

/**
 * Answers for one item of a request after the other, in as many turns as it takes.
 *
 * @param most - items, and partitions that come or go with them, after which others have their turn
 * @param answer - deals with an item, whole; it is given the answers before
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
