import { type Cancel, sleep } from '@quorate/base'
import { raceSignal, within } from '@quorate/base/internal'
import type { NodeArchiver } from '../../node/node-options.ts'
import type { Replica } from '../../node/replica/replica.ts'
import { Lag } from '../../node/status/lag.ts'
import type { SourceNode } from '../../node/take-backup.ts'
import { bounds, type Trouble } from '../../problems/problem.ts'
import type { Problems } from '../../problems/problems.ts'
import { Retry, type RetryPorts } from '../../problems/retry.ts'
import { holds } from '../../protocol/ancestry.ts'
import { type Batch, finalBatch } from '../../protocol/batch-codec.ts'
import type { OrderedBatch } from '../../protocol/ordering.ts'
import type { ArchiveStatus } from '../../protocol/status.ts'
import type { Any } from '../../schema/definition/any.ts'
import { type Lineage, lineageCommand, lineageOf } from '../../state-machine/system/lineage-command.ts'
import type { Exit, Fork } from './format/documents.ts'
import { exitName, singleName } from './format/names.ts'
import { ArchiveObjects, type ArchiveObjectsOptions } from './objects.ts'
import { rivalsAt } from './read/fork-detector.ts'
import { Backlog } from './write/backlog.ts'
import { ChunkWriter } from './write/chunk-writer.ts'
import { ClosingFollower } from './write/closing-follower.ts'
import { describeFork } from './write/leave.ts'
import { policyOf, type WriterPorts } from './write/ports.ts'
import { Upkeep } from './write/upkeep.ts'

/** Dependencies of an {@link Archiver}. */
export interface ArchiverOptions
  extends Omit<RetryPorts, 'problems'>, Pick<ArchiveObjectsOptions, 'bucket' | 'key' | 'compress'> {
  readonly node: () => SourceNode<Any>
  readonly retainDays: number
  readonly baseIntervalMs: number
  readonly maxBacklogBytes: number
  /** Milliseconds between two chunks. @default 1_000 */
  readonly intervalMs?: number
  /** @default 2 MiB */
  readonly segmentBytes?: number
}

const tickMs = 1_000
/** Milliseconds between a leader's reads of the head while it sends nothing. */
const lookIntervalMs = 10_000
/** Milliseconds between a follower's reads of the head, while the bucket may lack a batch or a base. */
const followerIntervalMs = 4_000
/** Milliseconds for which a closing node tries to make its last writes restorable. */
const closeMs = 3_000

/**
 * Keeps a bucket up to date with one node's store.
 *
 * 1. Every node keeps the committed batches in a {@link Backlog}, until it sees that the bucket has them.
 * 2. Each second, the leader sends its backlog as a chunk, and then updates the head. So does any other node whose backlog has waited
 *    for too long. There is no lease: a restore follows the ids of the batches, so chunks may overlap.
 * 3. If the backlog does not continue the head, the chunks begin a new *run*, which needs a base. {@link Upkeep} writes the bases, and
 *    deletes what has expired.
 * 4. The objects belong to a *lineage*, which the store records. A restored store, or one that finds another log's writes, begins a new one,
 *    and leaves an *exit* in the old one.
 */
export class Archiver implements NodeArchiver {
  readonly #options: ArchiverOptions
  readonly #backlog: Backlog
  readonly #closing = new AbortController()
  readonly #closed = new AbortController()
  readonly #objects: ArchiveObjects
  readonly #unsent: Lag
  readonly #unbased: Lag
  readonly #follower = new ClosingFollower()
  #chunkRetry: Retry | undefined
  #writers: { readonly chunks: ChunkWriter; readonly upkeep: Upkeep } | undefined
  #ports: WriterPorts | undefined
  #loops: Partial<Record<'chunk' | 'base' | 'retention', Promise<void>>> = {}
  #drained: Promise<void> | undefined
  #cancelLimit: Cancel | undefined
  #leads = false
  #hasLeader = false
  #hasMoved = false
  /** This node has been the leader ever since it last read the head, so it need not adopt the stored head again. */
  #ownsHead = false
  #startedMs = -Infinity
  #lookedAtMs = -Infinity
  #stoodInAtMs = -Infinity
  #sentAtMs = -Infinity
  /** The id of the lineage that this node tries to begin. A retry uses it again, and so writes no second exit. */
  #nextId: string | undefined

  constructor(options: ArchiverOptions) {
    const { clock, maxBacklogBytes } = options
    this.#options = options
    this.#backlog = new Backlog(clock, maxBacklogBytes, (state) =>
      options.node().engine.migrations.isProvisional(state),
    )
    this.#objects = new ArchiveObjects({ ...options, signal: this.#closed.signal })
    this.#unsent = new Lag(clock)
    this.#unbased = new Lag(clock)
  }

  get status(): ArchiveStatus {
    const { chunks } = this.#writers ?? {}
    const offset = chunks?.restorable ?? 0
    const { last } = this.#backlog
    const unsentSinceMs = this.#backlog.oldestMsAfter(offset)
    const sinceMs =
      (chunks?.hasBase === false ? chunks.head?.run.sinceMs : undefined) ?? unsentSinceMs ?? last.timeMs
    const { clock } = this.#options
    // A node that has just started has not read the head yet, which most likely covers its earlier writes.
    // Without this cap, their age would show as lag.
    const upMs = clock.now() - this.#startedMs
    const mostMs = chunks === undefined && upMs < bounds.outageMs ? upMs : Infinity
    const lagMs =
      offset >= last.offset ? 0 : Math.max(0, Math.round(Math.min(clock.wallTime() - sinceMs, mostMs)))
    return { ...(chunks && { lineage: chunks.lineage }), offset: chunks?.ownRestorable ?? 0, lagMs }
  }

  start(problems: Problems): void {
    const { node, retainDays, segmentBytes = 2_097_152, clock } = this.#options
    this.#startedMs = clock.now()
    const own = { objects: this.#objects, backlog: this.#backlog, signal: this.#closed.signal }
    this.#ports = {
      ...this.#options,
      ...own,
      problems,
      node: node(),
      retainMs: retainDays * 86_400_000,
      segmentBytes,
    }
    problems.watch(() =>
      this.#closing.signal.aborted
        ? []
        : [this.#trouble, ...((this.#isBasesTurn && this.#writers?.upkeep.troubles) || [])],
    )
    const ifBasesTurn = (work: (upkeep: Upkeep) => Promise<void>) => async (): Promise<void> =>
      this.#writers && this.#isBasesTurn ? work(this.#writers.upkeep) : undefined
    const retryOf = (...task: Parameters<typeof policyOf>): Retry =>
      new Retry(this.#ports!, policyOf(...task))
    this.#chunkRetry = retryOf('chunk', 'cannot send the latest writes to the archive', 4_000)
    this.#loops = {
      chunk: this.#repeat(this.#chunkRetry, () => this.#step()),
      base: this.#repeat(
        retryOf('base', 'cannot write or check a base of the archive', 10_000),
        ifBasesTurn(async (upkeep) => {
          // A base that preceded the permanent history would lack the events that are acknowledged already.
          if (!node().eventHistory.isExpected) await upkeep.writeBaseIfDue()
          await upkeep.auditIfDue()
        }),
      ),
      retention: this.#repeat(
        retryOf('retention', 'cannot delete what has expired in the archive', 30_000),
        ifBasesTurn((upkeep) => upkeep.expireIfDue()),
      ),
    }
  }

  applied(batch: Batch, ordered: OrderedBatch, replica: Replica): void {
    if (batch.id === finalBatch) this.#hasMoved = true
    else this.#backlog.add(batch, ordered, replica)
  }

  loaded(replica: Replica): void {
    this.#hasMoved = replica.folded.last.id === finalBatch
    this.#backlog.reset(replica)
  }

  copied(): void {
    this.#backlog.sent(this.#backlog.last)
  }

  leadership(isOwn: boolean, hasLeader: boolean): void {
    this.#leads = isOwn
    this.#hasLeader = hasLeader
    this.#follower.leadership(hasLeader)
    this.#ownsHead = false
  }

  drain(): Promise<void> {
    return (this.#drained ??= this.#finish(async () => {
      if (this.#ports === undefined) return
      if (this.#leads) await this.#drainAsLeader(this.#ports)
      // It may also have resigned meanwhile.
      if (!this.#leads) await this.#follower.drain(this.#ports, this.#writers?.chunks, this.#hasMoved)
    }))
  }

  async close(): Promise<void> {
    await this.#finish(async () => {
      if (this.#leads) await this.#writers?.chunks.send()
    })
    this.#cancelLimit?.()
    this.#closed.abort()
    await Promise.all(Object.values(this.#loops))
  }

  async #drainAsLeader(ports: WriterPorts): Promise<void> {
    await this.#awaitHistory(ports)
    // The first step may only begin a lineage, and the second may find another log in it.
    for (let count = 0; count < 3; count++) await this.#step()
    if (this.#writers?.chunks.hasBase !== false) return
    await this.#loops.base
    await this.#writers.upkeep.writeBaseIfDue()
  }

  /** A base that preceded a requested history would lack the events that are acknowledged already. */
  async #awaitHistory({ node: { eventHistory }, clock, logger, signal }: WriterPorts): Promise<void> {
    if (!eventHistory.isRequested || this.#hasMoved || this.#backlog.last.offset === 0) return
    const err = await within(clock, closeMs / 2, eventHistory.untilOn(signal)).catch(
      (error: unknown) => error,
    )
    if (eventHistory.isRequested)
      logger.warn(
        { code: 'STORE_ARCHIVE_STALLED', err },
        'the store closes before its permanent history is on, so the archive gets its rows but no events',
      )
  }

  /** Stops the loops, and runs `work` in what is left of the time for closing. After a failure, it does nothing. */
  async #finish(work: () => Promise<void>): Promise<void> {
    const { clock, logger } = this.#options
    const { signal } = this.#closed
    if (signal.aborted) return
    this.#closing.abort()
    this.#cancelLimit ??= clock.setTimer(closeMs, () =>
      this.#closed.abort(new Error(`it took more than ${closeMs} ms`)),
    )
    try {
      await raceSignal(Promise.resolve(this.#loops.chunk).then(work), signal)
    } catch (err) {
      this.#closed.abort(err)
      logger.warn(
        { code: 'STORE_ARCHIVE_STALLED', err },
        `the store closes without archiving its last writes: ${(err as Error).message}`,
      )
    }
  }

  /** The milliseconds by which the interval between chunks exceeds its default. */
  get #slackMs(): number {
    return (this.#options.intervalMs ?? tickMs) - tickMs
  }

  /** How long a write has waited for the bucket, beyond that. */
  get #unsentMs(): number {
    const sent = this.#writers?.chunks.head?.last.offset ?? 0
    return this.#unsent.measure(sent, this.#backlog.last.offset) - this.#slackMs
  }

  get #isBasesTurn(): boolean {
    const unbasedMs = this.#unbased.measure(0, Number(this.#writers?.chunks.hasBase === false))
    return !this.#hasMoved && (this.#leads || unbasedMs > bounds.outageMs || this.#isStandingIn)
  }

  /** This node has sent chunks lately although it does not lead, so the leader may have no archive. */
  get #isStandingIn(): boolean {
    return this.#options.clock.now() - this.#stoodInAtMs < 3 * bounds.outageMs + 2 * this.#slackMs
  }

  get #trouble(): Trouble | undefined {
    const message =
      this.#chunkRetry?.trouble?.message ??
      'writes have not reached the archive for more than 30 s; check the bucket, and the bandwidth to it'
    return this.#unsentMs > bounds.stallMs
      ? { code: 'STORE_ARCHIVE_STALLED', message, details: { task: 'chunk' } }
      : undefined
  }

  async #repeat(retry: Retry, work: () => Promise<void>): Promise<void> {
    const { signal } = this.#closing
    using _ = retry
    while (!signal.aborted) {
      try {
        await sleep(this.#options.clock, tickMs, signal)
        await work()
        retry.succeeded()
      } catch (error) {
        await retry.wait(error, signal)
      }
    }
  }

  async #step(): Promise<void> {
    const ports = this.#ports!
    const backlog = this.#backlog
    const { node, clock } = ports
    backlog.dropPurged()
    // An empty store begins no lineage, because it may still become the target of a restore.
    if (backlog.last.offset === 0) return
    if (this.#hasMoved) return this.#leads ? this.#writers?.chunks.send() : undefined
    const isTurn = (): boolean => this.#leads || (this.#hasLeader && this.#unsentMs > bounds.outageMs)
    const lineage = lineageOf(node.replicated().state)
    if (lineage?.restoredAt !== node.restoredAt) return isTurn() ? this.#beginLineage(lineage) : undefined
    if (this.#writers?.chunks.lineage !== lineage.id) {
      const chunks = new ChunkWriter(ports, lineage.id)
      await chunks.refresh()
      this.#nextId = undefined
      this.#writers = { chunks, upkeep: new Upkeep(ports, chunks, lineage) }
    }
    const { chunks, upkeep } = this.#writers
    const isSettled = chunks.head?.last.id === backlog.last.id && chunks.hasBase
    const lookMs = followerIntervalMs + this.#slackMs / 4
    if (!this.#ownsHead && !isSettled && (isTurn() || clock.now() - this.#lookedAtMs >= lookMs)) {
      this.#ownsHead = this.#leads
      this.#lookedAtMs = clock.now()
      await chunks.refresh().catch((error: unknown) => ((this.#ownsHead = false), Promise.reject(error)))
    }
    if (!isTurn()) return
    if (!this.#leads) this.#stoodInAtMs = clock.now()
    if (!chunks.continuesHead()) {
      // Read the head again, because a follower may have sent the batches that this node has dropped.
      await chunks.refresh()
      await node.confirm()
      if (chunks.head !== undefined && chunks.isUnknown(chunks.head)) chunks.stranger = chunks.head
    } else if (clock.now() - Math.max(this.#lookedAtMs, this.#sentAtMs) >= lookIntervalMs) {
      await chunks.look()
      this.#lookedAtMs = clock.now()
    }
    const { stranger } = chunks
    if ((await this.#leavesFork(lineage, chunks)) || this.#hasEnded(lineage)) return
    // It is a successor's head. From its own head, this node would send batches that may have expired since.
    if ((stranger?.last.offset ?? 0) > (chunks.head?.last.offset ?? Infinity)) return chunks.refresh()
    if (!chunks.continuesHead()) chunks.beginRun()
    if (this.#leads) chunks.endRunIfReplayDiffers()
    const hadBoundary = backlog.boundary !== undefined
    const mayWait = chunks.hasBase && !backlog.isUrgent && !this.#closing.signal.aborted
    if (!mayWait || this.#slackMs === 0 || clock.now() - this.#sentAtMs > this.#slackMs) {
      const { sentCount } = chunks
      await chunks.send()
      if (chunks.sentCount > sentCount) this.#sentAtMs = clock.now()
      if (await this.#leavesFork(lineage, chunks)) return
    }
    // Runs and bases begin only between transactions. If the log ends in an abandoned transaction, write the
    // lineage again to get such a point.
    if (!hadBoundary && backlog.boundary === undefined) await this.#recordLineage(lineage.id, lineage)
    if (!this.#closing.signal.aborted) await upkeep.claimIfDue()
  }

  /** A recovery or a rollback can move the offset ahead while a step waits. The later batches belong to the next lineage. */
  #hasEnded({ restoredAt }: Lineage): boolean {
    return restoredAt !== this.#ports!.node.restoredAt
  }

  /** Begins a new lineage if another log has written to this one. @returns whether it has */
  async #leavesFork(lineage: Lineage, chunks: ChunkWriter): Promise<boolean> {
    const ports = this.#ports!
    const { stranger } = chunks
    if (stranger !== undefined && chunks.rivals === undefined) {
      // Without the barrier, a node that lags would take the head of its own log for another's.
      if (chunks.isUnknown(stranger)) await ports.node.confirm()
      if (chunks.isUnknown(stranger)) chunks.rivals = stranger.chunk === undefined ? [] : [stranger.chunk]
      else if (!ports.backlog.has(stranger.last) && holds(ports.backlog.spans, stranger.last) !== true) {
        // The head is older than the spans, so only overlapping chunks can show another log.
        const rivals = await rivalsAt(ports.objects, lineage, stranger.last.offset)
        chunks.rivals ??= rivals?.map(({ name }) => name)
      }
      chunks.stranger = undefined
    }
    if (this.#hasEnded(lineage)) return false
    if (chunks.rivals === undefined) return false
    const { offset } = ports.backlog.last
    const fork = await describeFork(ports, chunks)
    // If the offsets have jumped meanwhile, the fork would claim every offset that the other log writes later.
    if (this.#hasEnded(lineage))
      fork.last.offset = Math.max(offset, fork.after, ports.node.replicated().sessions.restoredFrom)
    // The other log may be idle, and then reads only the head.
    if (fork.objects.length > 0)
      await ports.objects.putJson(singleName('heads', lineage.id), chunks.confirmed!)
    await this.#beginLineage(lineage, fork)
    return true
  }

  async #beginLineage(replaced: Lineage | undefined, fork?: Fork): Promise<void> {
    const { random, logger, objects, clock, retainMs, node } = this.#ports!
    const id = (this.#nextId ??= Math.floor(random() * 2 ** 48)
      .toString(16)
      .padStart(12, '0'))
    // Without a fork, only a jump ends a lineage.
    const { restoredFrom } = node.replicated().sessions
    const reached = fork === undefined && restoredFrom > 0 ? restoredFrom : undefined
    const exit: Exit = { atMs: clock.wallTime(), retainMs, fork, reached }
    if (replaced !== undefined) await objects.putJson(exitName(replaced.id, id), exit)
    await this.#recordLineage(id, replaced)
    this.#nextId = undefined
    if (fork === undefined) return
    this.#writers = undefined
    logger.warn(
      { code: 'STORE_ARCHIVE_GAP', lineage: id },
      'the archive continues in a new lineage, because another log has written to its lineage',
    )
  }

  /**
   * Stores the lineage `id`. The command changes nothing if another node has already replaced the lineage
   * `replaced`.
   */
  async #recordLineage(id: string, replaced: Lineage | undefined): Promise<void> {
    const { engine, restoredAt, commands } = this.#ports!.node
    const input = engine.encodeInput(lineageCommand, { id, restoredAt, replaces: replaced?.id })
    await commands.call(lineageCommand, input, () => undefined)
  }
}
