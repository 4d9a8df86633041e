/**
 * What the store keeps after a holder has fallen silent. An event may have ended that process, so the next holder delivers the events that
 * may have been in flight singly, and stores which one it tries.
 */
export interface TrialRow {
  /** The store's offset at the takeover. No later event was in flight. */
  readonly until: number
  /** 1 if the store does not know at which event the last holder died, and otherwise 0. That death counts for any event that ends the next. */
  readonly unexplained: number
  /** The call that is running. If it has stalled, its holder lets the lease run out. */
  readonly trying?: Try & { readonly hasStalled?: boolean }
  /** The call for whose stall the last holder has lost the name. That holder has died, unless it is heard from before the next takeover. */
  readonly missing?: Try
  /** The events at which holders have died, and how many have. */
  readonly deaths: readonly (readonly [offset: number, count: number])[]
}

interface Try {
  readonly holder: number
  readonly offset: number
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
): { readonly trial: TrialRow; readonly fatal: number | undefined } {
  const { trying, missing, unexplained = 0 } = before ?? {}
  const own = trying?.holder === holder && isWaiting(trying.offset) ? trying : undefined
  const deaths = new Map(before?.deaths.filter(([offset]) => isWaiting(offset)))
  const hasStalled = own?.hasStalled === true
  const fatal = [missing, hasStalled ? undefined : own]
    .flatMap((each) => each?.offset ?? [])
    .filter(isWaiting)
  for (const offset of fatal) deaths.set(offset, (deaths.get(offset) ?? unexplained) + 1)
  const trial = {
    until,
    unexplained: own === undefined ? 1 : fatal.length > 0 ? 0 : unexplained,
    deaths: [...deaths].slice(-maxSuspects),
    ...(hasStalled && { missing: { holder, offset: own.offset } }),
  }
  return { trial, fatal: fatal.at(-1) }
}

export function afterTrying(trial: TrialRow, holder: number, offset: number | 'none'): TrialRow {
  const { trying: _, ...rest } = trial
  return offset === 'none' ? rest : { ...rest, trying: { holder, offset } }
}

/** The holder's next silence need not be a death at the event `offset`. */
export function afterStalling(trial: TrialRow, offset: number): TrialRow {
  const { trying } = trial
  return trying?.offset === offset ? { ...trial, trying: { ...trying, hasStalled: true } } : trial
}

/** The holder that was missing is alive. */
export function afterReturning(trial: TrialRow): TrialRow {
  const { missing: _, ...rest } = trial
  return rest
}

/** The event at `offset` is parked or has paused the consumer. Its deaths count from 0 when it is delivered again. */
export function afterGivingUp({ trying, missing, deaths, ...rest }: TrialRow, offset: number): TrialRow {
  return {
    ...rest,
    ...(trying !== undefined && trying.offset !== offset && { trying }),
    ...(missing !== undefined && missing.offset !== offset && { missing }),
    deaths: deaths.filter(([each]) => each !== offset),
  }
}
