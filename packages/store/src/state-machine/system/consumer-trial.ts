/**
 * What the store keeps after a holder has fallen silent. An event may have ended that process, so the next holder delivers the events that
 * may have been in flight singly, and stores which one it tries.
 */
export interface TrialRow {
  /** The store's offset at the takeover. No later event was in flight. */
  readonly until: number
  /** 1 if the store does not know at which event the last holder died, and otherwise 0. That death counts for any event that ends the next. */
  readonly unexplained: number
  readonly trying?: { readonly holder: number; readonly offset: number }
  /** The events at which holders have died, and how many have. */
  readonly deaths: readonly (readonly [offset: number, count: number])[]
}

/** After this many deaths at one event, `onFailure` applies. */
export const maxDeaths = 3
const maxSuspects = 16

/**
 * Another process takes the name from the silent `holder`, at the store's offset `until`.
 *
 * @param isWaiting - whether an event has yet to be handled
 * @returns the trial, and the offset of the event at which the holder has died, if that is known
 */
export function afterSilence(
  before: TrialRow | undefined,
  holder: number,
  until: number,
  isWaiting: (offset: number) => boolean,
): { readonly trial: TrialRow; readonly fatal?: number } {
  const { trying, unexplained = 0 } = before ?? {}
  const deaths = new Map(before?.deaths.filter(([offset]) => isWaiting(offset)))
  if (trying?.holder !== holder || !isWaiting(trying.offset))
    return { trial: { until, unexplained: 1, deaths: [...deaths] } }
  deaths.set(trying.offset, (deaths.get(trying.offset) ?? unexplained) + 1)
  return { trial: { until, unexplained: 0, deaths: [...deaths].slice(-maxSuspects) }, fatal: trying.offset }
}

/** The holder's next silence is no death at the event `offset`. */
export function afterStalling(trial: TrialRow, offset: number): TrialRow {
  const { trying, ...rest } = trial
  return trying?.offset === offset ? rest : trial
}

/** The event at `offset` is parked or has paused the consumer. Its deaths count from 0 when it is delivered again. */
export function afterGivingUp(trial: TrialRow, offset: number): TrialRow {
  return { ...afterStalling(trial, offset), deaths: trial.deaths.filter(([each]) => each !== offset) }
}
