import { once } from 'node:events'
import { silentLogger } from '@quorate/base'
import { isInstance } from '@quorate/base/internal'
import { manualClock, seededRandom } from '@quorate/base/testing'
import { openMemoryLog } from '@quorate/log/memory'
import { type Complete, type Definition, openStore, type Store } from '@quorate/store'
import { localOrdering } from '@quorate/store/internal'
import { CoordinationError } from '../errors.ts'
import type { FleetName, InfoOf, JoinFleetOptions } from '../fleet/join-fleet.ts'
import { checkId } from '../fleet/limits.ts'
import { connect, type Connection } from '../fleet/member/connection.ts'
import { Member } from '../fleet/member/member.ts'

/** A store in memory with the real members of a fleet, on a manual clock. Each method ends by advancing the clock a second. */
export interface TestFleet<D extends Definition, Info> extends AsyncDisposable {
  /** Run your commands here, and call `advance` afterwards. */
  readonly store: Store<D>
  /** Adds a member. @param work - must not wait for real I/O, which the clock outruns @default it runs until its signal aborts @throws what `joinFleet` throws */
  join(id: string, info?: Info, work?: JoinFleetOptions['work']): Promise<void>
  /** Closes a member, which hands its work over. */
  stop(id: string): Promise<void>
  /** Ends a member as a crash does, and advances the clock until its session has expired. */
  lose(id: string): Promise<void>
  /** Advances the clock. @param ms - @default 1_000 @throws the error of a placement that failed meanwhile, as every method does */
  advance(ms?: number): Promise<void>
  /** The units that each member is running now, sorted. */
  running(): Record<string, string[]>
  close(): Promise<void>
}

interface Joined {
  readonly member: Member
  readonly signals: Map<string, AbortSignal>
  readonly crash: AbortController
}

/** The longest session timeout, with a margin. */
const maxWaitMs = 2 * 3_600_000

/**
 * Tests a placement with joins, losses and a manual clock, without disks or sockets.
 *
 *     await using test = await testFleet(definition, 'workers')
 *     await test.join('a', { zone: 'eu' })
 *
 * @throws STORE_DEFINITION_INVALID
 */
export async function testFleet<D extends Definition, Name extends FleetName<D>>(
  definition: D & Complete<D>,
  name: Name,
): Promise<TestFleet<D, InfoOf<D, Name>>> {
  const clock = manualClock()
  const random = seededRandom(1)
  const log = await openMemoryLog({ clock })
  const errors: Error[] = []
  const error = (fields: object, message: string): void => {
    const { err } = fields as { readonly err?: unknown }
    errors.push(isInstance(err, Error) ? err : new Error(message))
  }
  const logger = { ...silentLogger, error }
  const store = await clock.settle(
    openStore<D>(definition, { log: localOrdering({ log, clock }), clock, random, logger }),
  )
  const members = new Map<string, Joined>()
  let joins = 0

  const advance = async (ms = 1_000): Promise<void> => {
    await clock.advance(ms)
    const [first] = errors.splice(0)
    if (first !== undefined) throw first
  }
  const take = (id: string): Joined => {
    const joined = members.get(id)
    if (joined === undefined) throw new TypeError(`testFleet: '${id}' is not a member`)
    members.delete(id)
    return joined
  }
  const close = async (): Promise<void> => {
    for (const { crash } of members.values()) crash.abort()
    members.clear()
    await clock.settle(store.close())
    await log.close()
  }

  return {
    store,
    async join(id, info, work = (_, { signal }) => signal.aborted || once(signal, 'abort')) {
      checkId(id)
      if (members.has(id))
        throw new CoordinationError('COORDINATION_MEMBER_EXISTS', `'${id}' is a member`, { member: id })
      const signals = new Map<string, AbortSignal>()
      const crash = new AbortController()
      const connection = connect(store, name, id)
      const member = new Member({
        // A member whose feed ends stops without a word to the leader.
        connection: {
          ...connection,
          changes: (signal) => connection.changes(AbortSignal.any([signal, crash.signal])),
        },
        id,
        secret: String((joins += 1)),
        info: info ?? {},
        work: (unit, hold) => {
          signals.set(unit, hold.signal)
          return work(unit, hold)
        },
        closeTimeoutMs: undefined,
        clock,
        random,
        logger: silentLogger,
      })
      await clock.settle(member.join(undefined), maxWaitMs)
      members.set(id, { member, signals, crash })
      await advance()
    },
    async stop(id) {
      await clock.settle(take(id).member.close(), maxWaitMs)
      await advance()
    },
    async lose(id) {
      take(id).crash.abort()
      await clock.settle(untilGone(connect(store, name, id)), maxWaitMs)
      await advance()
    },
    advance,
    running: () => Object.fromEntries(Array.from(members, ([id, { signals }]) => [id, unitsOf(signals)])),
    close,
    [Symbol.asyncDispose]: close,
  }
}

async function untilGone(connection: Connection): Promise<void> {
  for await (const { member } of connection.changes(new AbortController().signal))
    if (member === undefined) return
}

function unitsOf(signals: ReadonlyMap<string, AbortSignal>): string[] {
  return [...signals].flatMap(([unit, signal]) => (signal.aborted ? [] : [unit])).toSorted()
}
