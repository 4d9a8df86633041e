import { randomBytes } from 'node:crypto'
import {
  type Clock,
  type Logger,
  type LogMethod,
  type Random,
  silentLogger,
  systemClock,
  systemRandom,
} from '@quorate/base'
import { childLogger, limitRepeats, randomId, warningLogger } from '@quorate/base/internal'
import type { Definition, Fields, Scope, Store, StoreClient, StorePart } from '@quorate/store'
import { z } from 'zod'
import type { Hold } from '../locks/hold.ts'
import type { Fleet } from './fleet.ts'
import { checkId } from './limits.ts'
import { connect, type FleetStore } from './member/connection.ts'
import { type FleetMember, Member } from './member/member.ts'
import { messageOf } from './member/runs.ts'

/** The names of the fleets in a definition; in a scope, `scope.name`. */
export type FleetName<D> = {
  [Name in keyof D & string]: D[Name] extends { readonly onChange: unknown }
    ? Name
    : D[Name] extends Scope<infer Inner>
      ? `${Name}.${FleetName<Inner>}`
      : never
}[keyof D & string]

/** The `info` that a member of the fleet `Name` passes. */
export type InfoOf<D, Name> = Name extends `${infer Outer extends keyof D & string}.${infer Rest}`
  ? D[Outer] extends Scope<infer Inner>
    ? InfoOf<Inner, Rest>
    : never
  : D[Name & keyof D] extends Fleet<infer F extends Fields>
    ? z.input<z.ZodObject<F>>
    : never

/** Options of {@link joinFleet}. */
export interface JoinFleetOptions<Info = unknown> {
  /**
   * Runs one unit until `signal` aborts, and returns when it has stopped. The next owner starts only then, or when this member's
   * session has ended. Calls for different units overlap, and calls for one unit never do.
   *
   * If it throws, its signal aborts, and it is called again after 100 ms, doubling to 30 s. If it returns early, the member keeps the
   * unit, and the signal still aborts when the unit moves. Each call has a higher token.
   */
  readonly work: (unit: string, hold: Hold) => unknown
  /** Describes this member to the placement, in at most 2 KiB. @default {} */
  readonly info?: Info
  /**
   * The member's id, of at most 255 bytes. A process that restarts with the same id waits until its earlier session has ended.
   * @default a random one
   */
  readonly id?: string
  /** Milliseconds that `close` may take. @default the fleet's session timeout */
  readonly closeTimeoutMs?: number
  /** Cancels the wait to join. It has no effect afterwards. */
  readonly signal?: AbortSignal
  /** @default failures are reported as process warnings */
  readonly logger?: Logger
  /** @default systemClock */
  readonly clock?: Clock
  /** For simulations. @default systemRandom, and a secure source for the member's secret */
  readonly random?: Random
}

const given = z.custom<never>((value) => value !== null).optional()
const joinOptions = z.strictObject({
  work: z.custom((work) => typeof work === 'function', 'expected a function'),
  id: z.string().optional(),
  closeTimeoutMs: z.int().min(0).max(3_600_000).optional(),
  signal: z.instanceof(AbortSignal).optional(),
  info: given,
  logger: given,
  clock: given,
  random: given,
})

/**
 * Makes this process a member of a fleet, and runs the units that are assigned to it. `store` is a voter, an observer, or a client,
 * which receives only this member's rows. The member sends heartbeats, fences itself when they fail, and joins again afterwards.
 *
 *     await using me = await joinFleet(store, 'workers', { info: { zone: 'eu' }, work: (unit, { signal }) => serve(unit, signal) })
 *
 * @returns when the member has caught up and is online. It waits for a leader, and for one session timeout after a restore
 * @throws COORDINATION_MEMBER_EXISTS: a running process has this `id`; COORDINATION_NAME_INVALID, COORDINATION_LIMIT_EXCEEDED,
 *   STORE_INPUT_INVALID for the `info`, STORE_NOT_AUTHORIZED, STORE_CLOSED, or the signal's reason; TypeError for invalid options
 */
export async function joinFleet<D extends Definition, Name extends FleetName<D>>(
  store: Store<D> | StoreClient<D> | StorePart<D>,
  name: Name,
  options: JoinFleetOptions<InfoOf<D, Name>> &
    ({} extends InfoOf<D, Name> ? unknown : { readonly info: unknown }),
): Promise<FleetMember>
export async function joinFleet(
  store: unknown,
  name: string,
  options: JoinFleetOptions,
): Promise<FleetMember> {
  const checked = joinOptions.safeParse(options)
  if (!checked.success) throw new TypeError(`joinFleet: ${z.prettifyError(checked.error)}`)
  const { work, info = {}, closeTimeoutMs, signal, clock = systemClock, random = systemRandom } = options
  const { id = randomId(random), logger = detailedWarnings() } = options
  checkId(id)
  signal?.throwIfAborted()
  const member = new Member({
    connection: connect(store as FleetStore, name, id),
    id,
    // As for a login's nonce, the system's default source could be predicted.
    secret: options.random === undefined ? randomBytes(16).toString('hex') : randomId(random),
    info: copyOf(info),
    work,
    closeTimeoutMs,
    clock,
    random,
    logger: limitRepeats(childLogger(logger, { fleet: name, member: id }), clock),
  })
  await member.join(signal)
  return member
}

/** The member sends it again whenever it joins. */
function copyOf(info: unknown): unknown {
  try {
    return structuredClone(info)
  } catch (cause) {
    throw new TypeError('joinFleet: info must be plain data', { cause })
  }
}

/** A process warning has no fields, so its message gets the unit and the error. */
function detailedWarnings(): Logger {
  const warnings = warningLogger([
    'COORDINATION_CLOSED',
    'COORDINATION_LEADER_UNSTABLE',
    'COORDINATION_REQUEST_FAILED',
    'COORDINATION_SESSION_LOST',
    'COORDINATION_WORK_FAILED',
    'COORDINATION_WORK_STUCK',
  ])
  const warn: LogMethod = (fields, message) => {
    const { fleet, member, unit, err } = fields as Readonly<Record<string, unknown>>
    const error = err === undefined ? undefined : messageOf(err)
    warnings.warn(fields, `${message} ${JSON.stringify({ fleet, member, unit, error })}`)
  }
  return { ...silentLogger, warn }
}
