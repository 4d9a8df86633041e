import {
  callable,
  checkedOptions,
  type Clock,
  integer,
  type Logger,
  number,
  onlyFields,
  optional,
  type Random,
  systemClock,
  systemRandom,
  text,
  withDefault,
  withMethods,
} from '@quorate/base'
import { loggerOption } from '@quorate/base/internal'
import type { Address, Transport } from '@quorate/transport'

/** Options of every backend that is built on a shared log. */
export interface SharedOrderingOptions {
  /**
   * The `host:port` where this process accepts forwarded commands while it is the leader. Port 0 picks a free port. The
   * listener runs every command, whatever the store's `authorization` says; only `transport` protects it.
   * @default none: a process that has a command to execute takes over leadership
   */
  readonly listen?: Address
  /** The address that other processes dial. Set it when `listen` is a wildcard such as `0.0.0.0`. @default the bound address */
  readonly address?: Address
  /** The transport for forwarded commands. @default `tcp()`, which QUORATE_SECRET protects */
  readonly transport?: Transport
  /** Bytes of log between snapshots, or the size of the last snapshot if that is larger. @default 20_971_520 */
  readonly snapshotIntervalBytes?: number
  /** Milliseconds between polls of the log, which cover lost notifications. At most 1,000. @default 500 */
  readonly pollIntervalMs?: number
  /** Receives background failures, such as a lost connection or a failed snapshot. @default the store's logger */
  readonly logger?: Logger
  /** @default systemClock */
  readonly clock?: Clock
  /** @default systemRandom */
  readonly random?: Random
}

const optionsCheck = onlyFields({
  listen: optional(text(255)),
  address: optional(text(255)),
  transport: optional(withMethods<Transport>('listen', 'connect')),
  snapshotIntervalBytes: withDefault(integer(1), 20_971_520),
  pollIntervalMs: withDefault(number({ above: 0, max: 1_000 }), 500),
  logger: loggerOption,
  clock: withDefault(withMethods<Clock>('now', 'wallTime', 'setTimer'), systemClock),
  random: withDefault(callable<Random>(), systemRandom),
})

/** Options with every default filled in. */
export type SharedOrderingSettings = ReturnType<typeof optionsCheck>

/** @throws TypeError that names every invalid option */
export function checkSharedOptions(options: SharedOrderingOptions): SharedOrderingSettings {
  return checkedOptions('sharedOrdering', optionsCheck, options)
}
