import { crc32 } from 'node:zlib'
import { type Clock, type Logger, type Random, sleep } from '@quorate/base'
import { limitRepeats } from '@quorate/base/internal'
import { StoreError } from '../../../errors.ts'
import { finalBatch } from '../../../protocol/batch-codec.ts'
import {
  type ChangePage,
  changesCommand,
  decodeChangesRequest,
  encodeChangePage,
  type OpenRequest,
  type PollRequest,
} from '../change-messages.ts'
import type { Ordering } from '../../../protocol/ordering.ts'
import { failure, moved, type Reply } from '../../../protocol/reply.ts'
import type { State } from '../../../state-machine/image/state.ts'
import type { Machine } from '../../../state-machine/machine.ts'
import type { TableHandler } from '../../../state-machine/parts/table-handler.ts'
import { migrationsOf, RowSelection, type TablePrefix } from '../row-selection.ts'
import { ReadPace } from '../../../node/events/read-pace.ts'
import type { Replica } from '../../../node/replica/replica.ts'
import type { PublishedState } from '../../../node/watch/published-state.ts'
import { ChangePages } from './change-pages.ts'
import type { ChangeSession } from './change-session.ts'
import { type ChangeLimits, ChangeSessions, defaultChangeLimits } from './change-sessions.ts'
import { RecentChanges } from './recent-changes.ts'
import { isMigrating } from './stored-rows.ts'
import type { ReturnPath } from '../../../protocol/return-path.ts'

/** Dependencies of a {@link ChangeServer}. */
export interface ChangeServerOptions {
  readonly engine: Pick<Machine, 'tables'>
  readonly replica: Pick<Replica, 'folded' | 'history'>
  readonly published: Pick<PublishedState<any>, 'stateAt'>
  /** @default the backend has no id of its log */
  readonly ordering?: Pick<Ordering, 'members'>
  readonly barrier: () => Promise<unknown>
  /** Why the store has ended, if it has. */
  readonly ended: () => Error | undefined
  readonly clock: Clock
  readonly random: Random
  readonly logger: Logger
  /** @default defaultChangeLimits */
  readonly changeLimits?: Partial<ChangeLimits>
}

/** One request of a client. */
export interface ChangeCall {
  readonly input: Uint8Array
  readonly principal: string | undefined
  /** What the client's link carries in time. */
  readonly pageBytes: number
  readonly path?: ReturnPath | undefined
  /** Authorizes the request again. @returns undefined if it is still allowed */
  readonly refusal: () => Reply | undefined
}

/** The most milliseconds that a request may ask to wait. */
const maxWaitMs = 30_000
const reachPollMs = 100

/**
 * Serves `changes` to clients. A client opens a session with its selection and its last offset, and then polls it. The session
 * collects the keys that change for that client, and each response reads their rows from one state.
 */
export class ChangeServer {
  readonly #options: ChangeServerOptions
  readonly #recent: RecentChanges
  readonly #sessions: ChangeSessions
  readonly #pace: ReadPace
  readonly #erasedAt = (): number => this.#options.replica.history?.erasure?.offset ?? 0
  /** This node has everything that was committed before this time. */
  #confirmedMs = -Infinity
  #origin = 0

  constructor(options: ChangeServerOptions) {
    const { replica, published, clock, random } = options
    const limits = { ...defaultChangeLimits, ...options.changeLimits }
    const logger = limitRepeats(options.logger, clock)
    this.#options = options
    this.#recent = new RecentChanges({
      current: () => replica.folded.state,
      stateAt: (offset, slot) => published.stateAt(offset, slot),
      erasedAt: this.#erasedAt,
      maxTableBytes: limits.maxTableBytes,
    })
    this.#sessions = new ChangeSessions({
      clock,
      random,
      limits,
      recent: this.#recent,
      onFailure: (err) => logger.error({ err }, 'cannot find the changed rows for a client'),
    })
    this.#pace = new ReadPace(clock)
  }

  /** A transaction has led to `state`. */
  changed(state: State): void {
    this.#recent.add(state)
  }

  /** A snapshot has replaced the state. */
  reset(): void {
    this.#sessions.clear()
  }

  /**
   * The store has ended. Each waiting poll gets a last, empty change. The offset of an idle client is many seconds old, and its next
   * node may have restarted from a later snapshot.
   */
  close(): void {
    this.#sessions.close()
  }

  /** A node without a leader may be cut off. The next polls find that out, and their clients move on. */
  leadership(leaderId: number | undefined): void {
    if (leaderId !== undefined) return
    this.#confirmedMs = -Infinity
    this.#sessions.wakeAll()
  }

  /** The rows that a request reads. @throws STORE_QUERY_INVALID, STORE_TABLE_UNKNOWN, STORE_UPGRADE_PENDING */
  selectedBy(input: Uint8Array, principal: string | undefined): readonly TablePrefix[] {
    const request = decodeChangesRequest(input)
    if (!('poll' in request)) return this.#prefixesOf(request)
    return this.#sessions.get(request.session, principal)?.selection.given ?? []
  }

  async serve(call: ChangeCall): Promise<Reply> {
    let session: ChangeSession | undefined
    try {
      const request = decodeChangesRequest(call.input)
      const waitMs = Math.min(request.waitMs, maxWaitMs)
      if ('poll' in request) {
        session = this.#polled(request, call.principal)
        if (session !== undefined && session.pages === undefined) await this.#beginNext(session, waitMs)
      } else session = await this.#open(request, call.principal, waitMs)
      if (session?.finalOffset !== undefined) return this.#emptyPage(session.id, session.finalOffset)
      return session === undefined ? this.#noSession() : await this.#nextPage(session, call)
    } catch (error) {
      if (session !== undefined) this.#sessions.end(session)
      return failure(changesCommand, error)
    }
  }

  /** @returns undefined if this node has not reached `after` in time */
  async #open(
    request: OpenRequest,
    principal: string | undefined,
    waitMs: number,
  ): Promise<ChangeSession | undefined> {
    const { after } = request
    const selection = new RowSelection(this.#prefixesOf(request))
    using _ = this.#sessions.reserve(selection)
    await this.#confirm()
    this.#origin = crc32(this.#options.ordering?.members?.view().quorumId ?? '')
    await this.#reach(after ?? 0, waitMs)
    return await this.#recent.settled((state) => {
      if (this.#options.ended() !== undefined || state.offset < (after ?? 0)) return undefined
      assertSelectable(selection, state)
      const session = this.#sessions.open(selection, principal, state)
      const changed = after === undefined ? undefined : this.#recent.since(selection, after, state)
      session.pages = new ChangePages(state, selection, changed)
      return session
    })
  }

  #polled({ session: id, poll }: PollRequest, principal: string | undefined): ChangeSession | undefined {
    const session = this.#sessions.get(id, principal)
    if (session === undefined) return undefined
    // The client has left, or a response was lost, and its rows with it.
    if (poll !== ++session.polls || session.idleSinceMs === undefined) this.#sessions.end(session)
    else this.#sessions.polled(session)
    return this.#sessions.has(session) ? session : undefined
  }

  async #beginNext(session: ChangeSession, waitMs: number): Promise<void> {
    const { clock, replica } = this.#options
    const beganMs = clock.now()
    // A node that lags or is cut off fails here, even if it still has changes to send.
    if (beganMs - this.#confirmedMs > waitMs / 2) await this.#confirm()
    const isMoved = replica.folded.last.id === finalBatch
    if (!session.hasChanges && !isMoved) await session.wait(Math.max(0, beganMs + waitMs - clock.now()))
    await this.#recent.settled((state) => {
      if (isMoved && !session.hasChanges) throw new StoreError(moved.code, moved.message)
      if (this.#sessions.has(session)) session.begin(state)
    }, !isMoved)
  }

  async #nextPage(session: ChangeSession, { pageBytes, path, refusal }: ChangeCall): Promise<Reply> {
    await this.#pace.enter(path)
    let work = 0
    let bytes = 0
    try {
      const { pages } = session
      if (pages === undefined || !this.#sessions.has(session)) return this.#noSession()
      // The pinned state may have rows that were erased since.
      const isErased = pages.offset < this.#erasedAt() && (session.hasChanges || !this.#recent.isSettled)
      const refused = refusal() ?? (isErased ? this.#noSession() : undefined)
      if (refused !== undefined) {
        this.#sessions.end(session)
        return refused
      }
      // Half, so that the last row rarely needs a second slice.
      const page = pages.next(pageBytes / 2)
      work = page.work + session.selection.given.length
      bytes = page.records.length
      if (!page.hasMore) session.finish()
      this.#sessions.responded(session)
      return answered({ ...page, session: session.id, origin: this.#origin })
    } finally {
      this.#pace.leave([], work, bytes)
    }
  }

  async #confirm(): Promise<void> {
    const beganMs = this.#options.clock.now()
    await this.#options.barrier()
    this.#confirmedMs = Math.max(this.#confirmedMs, beganMs)
  }

  /** Resolves when this node has reached `offset`, or after `waitMs`. It polls, so that a client with a wrong offset costs a commit nothing. */
  async #reach(offset: number, waitMs: number): Promise<void> {
    const { replica, clock, ended } = this.#options
    const dueMs = clock.now() + waitMs
    while (replica.folded.state.offset < offset && clock.now() < dueMs && ended() === undefined)
      await sleep(clock, reachPollMs)
  }

  #prefixesOf({ selections }: OpenRequest): TablePrefix[] {
    const tables = new Map(this.#options.engine.tables.map((table) => [table.slot.ids.join('.'), table]))
    return selections.map(([id, prefix, where, migrations = 0]) => {
      const table = tables.get(id)
      if (table !== undefined && where !== undefined) assertMigrations(table, migrations)
      // The user's `rowNeeds` gets it, and must not change what it has authorized.
      if (table !== undefined) return { table, prefix: Object.freeze(prefix), where }
      const message = `changes: this node's definition has no table with record id ${id.slice(0, 64)}`
      throw new StoreError('STORE_TABLE_UNKNOWN', message)
    })
  }

  #noSession(): Reply {
    return this.#emptyPage(0, this.#options.replica.folded.state.offset)
  }

  #emptyPage(session: number, offset: number): Reply {
    return answered({
      session,
      origin: this.#origin,
      offset,
      isReset: false,
      hasMore: false,
      records: new Uint8Array(),
    })
  }
}

/** @throws STORE_INDEX_PENDING, which clients of every release retry. They would give up on STORE_UPGRADE_PENDING */
function assertSelectable(selection: RowSelection, state: State): void {
  for (const table of selection.tables) {
    if (!selection.isByValue(table) || !isMigrating(state, table)) continue
    const message = `changes: a where of ${table.slot.name} waits until the migration of that table is complete`
    throw new StoreError('STORE_INDEX_PENDING', message)
  }
}

/** @throws STORE_QUERY_INVALID if the client lacks a migration; STORE_INDEX_PENDING if this node does */
function assertMigrations(table: TableHandler, ofClient: number): void {
  const own = migrationsOf(table)
  if (ofClient === own) return
  const message = `changes: a where of ${table.slot.name} needs the same migrations on both sides, but the client has ${ofClient} and this node ${own}`
  throw new StoreError(ofClient < own ? 'STORE_QUERY_INVALID' : 'STORE_INDEX_PENDING', message)
}

function answered(page: ChangePage): Reply {
  return { kind: 'answered', answer: encodeChangePage(page), offset: 0 }
}
