import type { Cancel, Clock } from '@quorate/base'

/** Dependencies of {@link watchOpening}. */
export interface OpeningWatch {
  readonly clock: Clock
  /** The node at which a session is opening. */
  readonly place: string
  /** The nodes that could take over. */
  readonly others: () => readonly string[]
  /** Whether a node responds that it knows the leader of the client's store. */
  readonly namesLeader: (place: string) => Promise<boolean>
  /** The client's first session must also connect, so its node gets longer. */
  readonly isFirst: boolean
  /** Called at most once. */
  readonly leave: (to: string) => void
}

/** Milliseconds between two questions for the leader. */
const intervalMs = 500

/**
 * A session opens only at a node with a leader, so that node must keep naming one. If it has not by the next question, the first
 * other node that does takes over. Moving on without that evidence could trade a node in an election for a silent one.
 */
export function watchOpening({ clock, place, others, namesLeader, isFirst, leave }: OpeningWatch): Cancel {
  let isHeard = true
  let isOver = false
  const stop = (): void => {
    isOver = true
    cancel()
  }
  const ask = async (asked: string): Promise<void> => {
    if (!(await namesLeader(asked)) || isHeard || isOver) return
    isHeard = true
    if (asked === place) return
    stop()
    leave(asked)
  }
  const tick = (): void => {
    cancel = clock.setTimer(intervalMs, tick)
    const candidates = others()
    if (candidates.length === 0) return
    const asked = isHeard ? [place] : [place, ...candidates]
    isHeard = false
    for (const each of asked) void ask(each)
  }
  let cancel = clock.setTimer(isFirst ? 2 * intervalMs : 0, tick)
  return stop
}
