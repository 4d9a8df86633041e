import type { Clock, Logger } from '@quorate/base'
import { afterOthers, limitRepeats } from '@quorate/base/internal'
import type { StoreError } from '../../../errors.ts'
import type { Trouble } from '../../../problems/problem.ts'
import {
  type ConsumerInfo,
  type ConsumerProgress,
  type ConsumerRead,
  consumerReadCommand,
  decodeConsumerRead,
  type ErasuresPage,
  type Survey,
} from '../consumer-reads.ts'
import type { EventEntry } from '../../../protocol/history/history-entry.ts'
import { decodeErasure, erasuresFilter, isErasuresFilter } from '../../../protocol/history/erasure.ts'
import type { Query } from '../../../protocol/history/query.ts'
import { failure, type Reply } from '../../../protocol/reply.ts'
import { encodeResult } from '../../../state-machine/commands/result.ts'
import type { Machine } from '../../../state-machine/machine.ts'
import { catchUpOf } from '../../../state-machine/system/consumer-queries.ts'
import { consumerNames, ConsumerRows, pausedHolder } from '../../../state-machine/system/consumer-rows.ts'
import { unknownConsumer } from '../../../state-machine/system/consumers-command.ts'
import { type SystemRows, systemRowsOf } from '../../../state-machine/system/system-rows.ts'
import type { EventReader } from '../../../client/events/event-reader.ts'
import type { Replica } from '../../../node/replica/replica.ts'
import { FailingEvents } from '../client/failing-events.ts'
import { missedBy } from '../client/recorded-queries.ts'

/** Dependencies of a {@link ConsumerSurvey}. */
export interface ConsumerSurveyOptions {
  readonly engine: Pick<Machine, 'events'>
  readonly replica: Pick<Replica, 'folded' | 'history'>
  readonly reader: Pick<EventReader, 'page'>
  readonly barrier: () => Promise<unknown>
  readonly ended: () => StoreError | undefined
  readonly clock: Clock
  readonly logger: Logger
}

const namesPerPage = 100

/** Describes the consumers from one node's image and index, so it needs no holder and takes no lease. */
export class ConsumerSurvey implements Survey {
  readonly #options: ConsumerSurveyOptions
  readonly #logger: Logger
  readonly #failing = new FailingEvents((rows) =>
    this.#firstUnread(rows).then(
      (event) => event?.offset,
      (err: unknown) => {
        this.#warn({ err }, 'cannot find the next event of a failed consumer')
        return undefined
      },
    ),
  )

  constructor(options: ConsumerSurveyOptions) {
    this.#options = options
    this.#logger = limitRepeats(options.logger, options.clock)
  }

  /** The consumers that a failure has stopped or holds up, whichever process runs them. */
  troubles(): Iterable<Trouble> {
    // Without a permanent history, there are no consumers.
    return this.#options.replica.history === undefined ? [] : this.#failing.troubles(this.#rows())
  }

  async list(after: string): Promise<ConsumerInfo[]> {
    await this.#options.barrier()
    const rows = this.#rows()
    const names = consumerNames(rows).filter((name) => name > after)
    return Promise.all(names.slice(0, namesPerPage).map((name) => this.#infoOf(rows, name)))
  }

  async progress(name: string): Promise<ConsumerProgress> {
    await this.#options.barrier()
    const rows = new ConsumerRows(this.#rows(), name)
    const { offset } = this.#options.replica.folded.state
    if (rows.row === undefined) throw unknownConsumer(name)
    if (rows.queries.current === '') return { reached: rows.settled }
    const unread = (await this.#firstUnread(rows))?.offset
    const reached = Math.min(offset + 1, unread ?? Infinity, rows.pending.first ?? Infinity) - 1
    return { reached, ...(unread !== undefined && { unread }) }
  }

  async holders(names: readonly string[]): Promise<number[]> {
    return names.map((name) => new ConsumerRows(this.#rows(), name).row?.holder ?? 0)
  }

  nodeOf(name: string, holder: number): number | undefined {
    const { row } = new ConsumerRows(this.#rows(), name)
    return row?.holder === holder ? row.nodeId : undefined
  }

  async erasures(name: string, after: number, atLeast: number): Promise<ErasuresPage> {
    const { replica, reader, barrier } = this.#options
    if (replica.folded.state.offset < Math.max(after, atLeast)) await barrier()
    const { offset } = replica.folded.state
    if ((replica.history?.erasure?.offset ?? 0) <= after)
      return { erasures: [], reached: offset, end: offset }
    const request = { query: [erasuresFilter], after, until: Infinity, limit: Infinity, waitMs: 0 }
    const { entries, reached, end } = await reader.page(request, undefined)
    const erasures = (entries as readonly EventEntry[]).map((entry) => {
      const { typeIds, removed, masked, overtaken } = decodeErasure(entry.record)
      const lastMissed = overtaken && (overtaken.find((each) => each.name === name)?.last ?? 0)
      return { offset: entry.offset, typeIds, removed, masked, lastMissed }
    })
    return { erasures, reached, end }
  }

  /** The highest lag of any consumer, by this node's image; undefined if there is no consumer. */
  async maxLagMs(): Promise<number | undefined> {
    const all = await this.known()
    return all.length === 0 ? undefined : all.reduce((most, { lagMs = 0 }) => Math.max(most, lagMs), 0)
  }

  /** Every consumer, by this node's image. It needs no leader. */
  async known(): Promise<ConsumerInfo[]> {
    const rows = this.#rows()
    const all: ConsumerInfo[] = []
    for (const name of consumerNames(rows))
      if (all.push(await this.#infoOf(rows, name)) % namesPerPage === 0) await afterOthers()
    return all
  }

  /** Responds to the read of a client. A list or a page ends before it exceeds `maxBytes`. */
  async serve(input: Uint8Array, maxBytes: number = Infinity): Promise<Reply> {
    try {
      return {
        kind: 'answered',
        answer: encodeResult(await this.#read(decodeConsumerRead(input), maxBytes)),
        offset: 0,
      }
    } catch (error) {
      return failure(consumerReadCommand, error)
    }
  }

  async #read(read: ConsumerRead, maxBytes: number): Promise<unknown> {
    if (read.kind === 'list') return fitting(await this.list(read.after), maxBytes)
    if (read.kind === 'progress') return this.progress(read.name)
    if (read.kind === 'holder') {
      const holders = await this.holders([read.name, ...(read.others ?? [])])
      return read.others === undefined ? holders[0] : holders
    }
    const page = await this.erasures(read.name, read.after, read.atLeast)
    const erasures = fitting(page.erasures, maxBytes)
    return erasures === page.erasures ? page : { ...page, erasures, reached: erasures.at(-1)!.offset }
  }

  async #infoOf(all: SystemRows, name: string): Promise<ConsumerInfo> {
    const { engine, clock } = this.#options
    const rows = new ConsumerRows(all, name)
    const { holder, nodeId } = rows.row!
    const { current } = rows.queries
    const { count, earliestMs } = rows.pending.summary
    const info: ConsumerInfo = {
      name,
      state: holder === pausedHolder ? 'paused' : holder === 0 ? 'free' : 'held',
      ...(holder > 0 && nodeId !== undefined && { nodeId }),
      position: rows.settled,
      pending: count,
      parked: [...rows.parked.parked],
      ...(rows.failure && { failure: { ...rows.failure } }),
    }
    if (current === '') return info
    const query = (JSON.parse(current) as Query)
      .filter((filter) => !isErasuresFilter(filter))
      .map(({ tags, typeIds }) => ({
        types: [...new Set(typeIds.map((id) => engine.events.nameOf(id)))],
        tags,
      }))
    try {
      const dueMs = Math.min(earliestMs, (await this.#firstUnread(rows))?.timeMs ?? Infinity)
      return { ...info, query, lagMs: Math.max(0, clock.wallTime() - dueMs) }
    } catch (err) {
      this.#warn({ err, consumer: name }, 'cannot measure the lag of a consumer')
      return { ...info, query }
    }
  }

  #warn(fields: object, message: string): void {
    if (this.#options.ended() === undefined) this.#logger.warn(fields, message)
  }

  async #firstUnread({ row, queries }: ConsumerRows): Promise<EventEntry | undefined> {
    const { engine, reader } = this.#options
    const query = JSON.parse(queries.current) as Query
    const isMissed = missedBy(queries.spans, engine.events)
    const ranges = [catchUpOf(queries), { after: row!.position, until: Infinity }]
    for (let { after, until } of ranges.filter((range) => range !== undefined))
      for (let limit = 1; after < until; limit *= 2) {
        const page = await reader.page({ query, after, until, limit, waitMs: 0 }, undefined)
        const found = (page.entries as readonly EventEntry[]).find(isMissed)
        if (found !== undefined) return found
        after = page.reached
        until = Math.min(until, page.end)
      }
    return undefined
  }

  /** The rows of the present image. They do not change during a read. */
  #rows(): SystemRows {
    const { carried } = this.#options.replica.folded.state
    return systemRowsOf(() => carried)
  }
}

/** The first item, and as many more as fit into `maxBytes`. */
function fitting<Item>(items: readonly Item[], maxBytes: number): readonly Item[] {
  let bytes = 0
  const end = items.findIndex((item, index) => (bytes += encodeResult(item).length) > maxBytes && index > 0)
  return end < 0 ? items : items.slice(0, end)
}
