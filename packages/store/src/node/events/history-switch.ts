import { type Clock, errorCode, type Logger, sleep } from '@quorate/base'
import { StoreError } from '../../errors.ts'
import { supports } from '../../protocol/announcements.ts'
import { type ArchivedEvent, encodeEntries } from '../../protocol/history/archive.ts'
import { type HistoryMark, importMarks, markOf } from '../../protocol/history/batch-history.ts'
import { assertRetainsHistory } from '../../protocol/history/history-state.ts'
import { historyCommand } from '../../protocol/history/pages.ts'
import type { Ordering } from '../../protocol/ordering.ts'
import { errorOf, failure, notLeader, type Reply } from '../../protocol/reply.ts'
import type { EventCatalog } from '../../state-machine/events/event-catalog.ts'
import type { CommandExecutor } from '../leader/command-executor.ts'
import type { Replica } from '../replica/replica.ts'
import { readRecords, type RecordSource } from '../watch/read-records.ts'

/** Dependencies of a {@link HistorySwitch}. */
export interface HistorySwitchOptions extends RecordSource {
  readonly catalog: EventCatalog
  readonly ordering: Ordering
  readonly replica: Replica
  readonly executor: CommandExecutor
  readonly limits: { readonly maxBatchBytes: number }
  readonly clock: Clock
  readonly logger: Logger
  readonly commandTimeoutMs: number
}

const pollMs = 20
const importBytes = 131_072

/** The term is over, or is about to be. */
class TermEnded extends Error {}

/**
 * Switches permanent history on, in one term of the leader. It first makes sure that no process of an earlier release can lead
 * or compact. It then copies the events that its own log still has into the permanent part, because other nodes may lack them.
 */
export class HistorySwitch {
  readonly #options: HistorySwitchOptions
  readonly #beganMs: number
  #running: Promise<Reply | undefined> | undefined
  #isOver = false

  constructor(options: HistorySwitchOptions) {
    this.#options = options
    this.#beganMs = options.clock.now()
  }

  /** @returns undefined once the history is complete; otherwise the reply to the call that needs it */
  run(): Promise<Reply | undefined> {
    return (this.#running ??= this.#switchOn()
      .then(
        () => undefined,
        (error: unknown) => this.#replyTo(error),
      )
      .finally(() => (this.#running = undefined)))
  }

  end(): void {
    this.#isOver = true
  }

  #replyTo(error: unknown): Reply {
    if (this.#isOver || error instanceof TermEnded) return notLeader
    const level = errorCode(error) === 'STORE_UPGRADE_PENDING' ? 'info' : 'error'
    this.#options.logger[level](
      { code: errorCode(error) },
      `permanent history is not on yet: ${(error as Error).message}`,
    )
    return failure(historyCommand, error)
  }

  async #switchOn(): Promise<void> {
    const { ordering, replica, logger } = this.#options
    if (replica.history?.phase === 'complete') return
    assertRetainsHistory(ordering)
    // Once it has begun, older processes have stopped.
    if (replica.history === undefined) await this.#assertUpgraded()
    let start = 0
    for (let hasImported = false; !hasImported;) {
      const until = await this.#append(markOf('begin'))
      try {
        start = await this.#earliest(start, until)
        await this.#import(start, until)
        hasImported = true
      } catch (error) {
        // A snapshot that was in progress has compacted the log.
        if (errorCode(error) !== 'STORE_HISTORY_GONE') throw error
      }
    }
    await this.#append(markOf('end', start))
    logger.info({ start }, `permanent history is on, and has every event after offset ${start}`)
  }

  /** @throws STORE_UPGRADE_PENDING */
  async #assertUpgraded(): Promise<void> {
    const { ordering, replica, clock, commandTimeoutMs } = this.#options
    if (ordering.members === undefined) {
      const isFound = ordering.hasOlderProcesses === undefined ? false : ordering.hasOlderProcesses()
      if (isFound === undefined) throw new TermEnded()
      if (isFound) throw upgradePending('a process')
      return
    }
    const others = (await ordering.members.list()).filter(({ id }) => id !== ordering.nodeId)
    const announcementOf = (id: number): string | undefined => replica.folded.memberSchemas.get(id)
    // A voter announces itself when it has caught up. One that stays silent has never had the log, and so cannot be elected.
    const isAwaited = (): boolean =>
      clock.now() - this.#beganMs < commandTimeoutMs / 4 &&
      others.some(({ id, isVoter }) => isVoter && announcementOf(id) === undefined)
    while (isAwaited()) await sleep(clock, pollMs)
    const older = others.find(
      ({ id }) => announcementOf(id) !== undefined && !supports(announcementOf(id)!, 'history'),
    )
    if (older !== undefined) throw upgradePending(`node ${older.id}`)
  }

  /** The first offset from `after` on that the log continues from. */
  async #earliest(after: number, until: number): Promise<number> {
    const from = Math.max(after, this.#options.replica.sessions.restoredAt)
    try {
      for await (const _ of readRecords(this.#options, { after: from, until, end: until })) break
      return from
    } catch (error) {
      if (errorCode(error) !== 'STORE_HISTORY_GONE') throw error
      return Math.min(until, (error as StoreError).details['offset'] as number)
    }
  }

  async #import(start: number, until: number): Promise<void> {
    const { catalog, limits } = this.#options
    let [events, bytes]: [ArchivedEvent[], number] = [[], 0]
    const flush = async (): Promise<void> => {
      for (const mark of importMarks(encodeEntries(events), limits.maxBatchBytes)) await this.#append(mark)
      ;[events, bytes] = [[], 0]
    }
    for await (const { after, now: timeMs, records } of readRecords(this.#options, {
      after: start,
      until,
      end: until,
    })) {
      if (this.#isOver) throw new TermEnded()
      catalog.scan(records, (record, index) => {
        events.push({
          offset: after + index + 1,
          timeMs,
          record: Buffer.from(record),
          metadata: new Uint8Array(),
        })
        bytes += record.length
      })
      if (bytes >= importBytes) await flush()
    }
    await flush()
  }

  /** @returns the offset of the image at the mark, once it is committed */
  async #append(mark: HistoryMark): Promise<number> {
    const { executor, clock } = this.#options
    for (;;) {
      const reply = await executor.run({ command: historyCommand, input: new Uint8Array(), mark })
      if (reply.kind === 'answered') return reply.offset
      if (reply.kind !== 'failed') throw new TermEnded()
      if (reply.code !== 'STORE_OVERLOADED') throw errorOf(historyCommand, reply)
      await sleep(clock, pollMs)
    }
  }
}

function upgradePending(who: string): StoreError {
  const message = `${who} runs a release without permanent history; retry when it is upgraded or stopped for good`
  return new StoreError('STORE_UPGRADE_PENDING', message)
}
