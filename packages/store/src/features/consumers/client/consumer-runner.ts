import { errorCode } from '@quorate/base'
import { errorMessage, within } from '@quorate/base/internal'
import { StoreError } from '../../../errors.ts'
import type { ConsumerRequest, ConsumerStatus } from '../../../state-machine/system/consumer-command.ts'
import { Alarm } from '../../../client/alarm.ts'
import { Attempts, type TermParts } from './attempts.ts'
import { type Claim, Claimant } from './claimant.ts'
import { ConsumerEvents } from './consumer-events.ts'
import { askConsumer } from './consumer-requests.ts'
import { type ConsumerPorts, type ConsumerSpec, isOutage } from './consumer-spec.ts'
import { ConsumerTerm } from './consumer-term.ts'
import type { Consumer } from './consumer.ts'
import { deliverInOrder } from './in-order.ts'
import { lookMs, type NameWatch } from './name-watch.ts'
import { Placer } from './placer.ts'
import { Scheduler } from './scheduler.ts'
import { Trial } from './trial.ts'
import type { CallIsolation } from './call-isolation.ts'
import { bounds } from '../../../problems/problem.ts'
import { Retry } from '../../../problems/retry.ts'

/** What the runners of one node or client share. */
export interface RunnerGroup {
  readonly isolation: CallIsolation
  readonly names: NameWatch
  /** The ids under which they hold names. */
  readonly holders: Set<number>
}

/** Competes for one consumer, and runs a term whenever this process holds it. */
export class ConsumerRunner implements Consumer {
  readonly failed: Promise<Error>
  /** Settles after the first attempt to take the consumer. */
  readonly started: Promise<void>
  readonly #ports: ConsumerPorts
  readonly #spec: ConsumerSpec
  readonly #group: RunnerGroup
  readonly #claimant: Claimant
  readonly #attempts: Attempts
  readonly #placer: Placer
  readonly #alarm: Alarm
  readonly #onEnd: () => void
  readonly #stop = new AbortController()
  readonly #first = Promise.withResolvers<void>()
  readonly #failure = Promise.withResolvers<Error>()
  readonly #running: Promise<void>
  #term: ConsumerTerm | undefined
  /** Erasures up to this offset were checked for unhandled events. */
  #noticed = 0
  #hasStarted = false
  #hasLoggedWait = false
  #closing: Promise<void> | undefined

  constructor(ports: ConsumerPorts, spec: ConsumerSpec, group: RunnerGroup, onEnd: () => void) {
    this.#ports = ports
    this.#spec = spec
    this.#group = group
    this.#claimant = new Claimant(ports, spec, this.#stop.signal)
    this.#attempts = new Attempts(ports, spec, group.isolation)
    this.#placer = new Placer(ports, spec)
    this.#alarm = new Alarm(ports.clock)
    // Of several failing events, a node names only the one that its rows name, because `skip` parks that one.
    const isInRows = spec.isScheduled && ports.isFromNode
    const unwatch = ports.problems?.watch(() => [!isInRows && this.#attempts.unhandled.trouble(spec.name)])
    group.holders.add(this.#claimant.holder)
    this.#onEnd = () => {
      group.holders.delete(this.#claimant.holder)
      unwatch?.()
      onEnd()
    }
    this.failed = this.#failure.promise
    this.started = this.#first.promise
    spec.signal?.addEventListener('abort', this.#onAbort)
    this.#running = this.#run().catch((error: unknown) => {
      if (!this.#hasStarted) this.#first.reject(error)
      else if (this.#stop.signal.aborted || errorCode(error) === 'STORE_CLOSED') return void this.close()
      else this.#report(error as Error)
      this.abandon(error as Error)
    })
  }

  get isActive(): boolean {
    return this.#term?.isActive === true
  }

  get lagMs(): number {
    if (!this.#claimant.isHolder || this.#stop.signal.aborted) return 0
    return this.#attempts.unhandled.lagMs(this.#ports.clock.wallTime())
  }

  async status(): Promise<{ readonly position: number; readonly parked: readonly number[] }> {
    const { position, parked = [] } = await this.#ask({ kind: 'status' })
    return { position, parked }
  }

  async replay(offsets?: readonly number[]): Promise<void> {
    await this.#ask({ kind: 'replay', offsets: offsets as number[] | undefined })
    this.refresh()
  }

  async discard(offsets?: readonly number[]): Promise<void> {
    await this.#ask({ kind: 'discard', offsets: offsets as number[] | undefined })
    this.refresh()
  }

  async remove(): Promise<void> {
    await this.close()
    await this.#ask({ kind: 'remove' })
  }

  /** The consumer was changed in the store. */
  refresh(): void {
    this.#term?.refresh()
    this.#alarm.ring()
  }

  /** Closes it without draining, and then resolves `failed` with `why`. */
  abandon(why: Error): void {
    this.#term?.end()
    void this.close().then(() => this.#failure.resolve(why))
  }

  close(): Promise<void> {
    return (this.#closing ??= this.#close())
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close()
  }

  readonly #onAbort = (): void => void this.close()

  async #run(): Promise<void> {
    const { logger } = this.#ports
    const { name, leaseMs, after } = this.#spec
    const { signal } = this.#stop
    const backoff = { minMs: Math.min(20, leaseMs / 4), maxMs: leaseMs / 4 }
    using retry = new Retry(this.#ports, {
      backoff,
      steadyMs: leaseMs,
      isLoggedByLoop: true,
      code: 'STORE_CONSUMER_STALLED',
      details: { consumer: name },
      what: `the consumer ${JSON.stringify(name)} cannot advance`,
      afterMs: Math.max(leaseMs, bounds.outageMs),
    })
    /** The error codes that were logged in the present outage. */
    const logged = new Set<string | undefined>()
    while (!signal.aborted) {
      let hasClaimed = false
      try {
        if (this.#claimant.reads.hasFailed) await this.#standAside()
        const claim = await this.#claimant.claim(false)
        hasClaimed = true
        const term = this.#claimant.isHolder ? this.#begin(claim) : undefined
        this.#started()
        if (term !== undefined && !signal.aborted) await this.#runTerm(term)
        retry.succeeded()
        logged.clear()
        if (term === undefined) await this.#waitForName(claim)
      } catch (err) {
        // A restore that loses events also loses the positions after them, so the consumer can continue from
        // the stored position. A position that came from `after` would fail again.
        const isAhead = errorCode(err) === 'STORE_HISTORY_LOST' && (this.#term?.handled ?? after) !== after
        // An impossible `after` does not reject `consume`. It resolves `failed`, like the other errors of `subscribe`.
        if (['STORE_HISTORY_LOST', 'STORE_HISTORY_GONE'].includes(errorCode(err) ?? '')) this.#started()
        if (!isOutage(err) && !isAhead) throw err
        // With `after: 'now'`, `consume` must not resolve before the start is fixed, or the caller could miss
        // events that it writes next.
        if (this.#claimant.hasStart || signal.aborted) this.#started()
        if (signal.aborted) return
        // A term that has lasted for a lease has ended the last outage.
        if (hasClaimed && retry.failures === 0) logged.clear()
        if (!logged.has(errorCode(err)))
          logger.warn({ err, consumer: name }, 'a consumer continues from its stored position')
        logged.add(errorCode(err))
        await this.#alarm.sleep(retry.failed(err))
      }
    }
  }

  #begin(claim: Claim): TermParts {
    const ports = this.#ports
    const spec = this.#spec
    const term = (this.#term = new ConsumerTerm(ports, spec, this.#claimant, claim))
    const attempts = this.#attempts
    term.closed.addEventListener('abort', () => attempts.waits.release('watch'))
    term.signal.addEventListener('abort', () => {
      attempts.abort(term.signal.reason)
      attempts.waits.release('watch')
    })
    // After a seek, every event starts again.
    attempts.unhandled.forget((_, own) => own.term.startedAt !== term.startedAt)
    const events = new ConsumerEvents(ports, spec, term)
    return { ports, spec, term, events, trial: new Trial(ports, spec, term), attempts }
  }

  async #runTerm(parts: TermParts): Promise<void> {
    const { term } = parts
    void term.keep()
    try {
      await this.#warnIfOvertaken(parts)
      await (this.#spec.isScheduled
        ? new Scheduler(parts, this.#placer).run(this.#stop.signal)
        : deliverInOrder(parts))
    } catch (error) {
      if (error instanceof StoreError && error.code === 'STORE_EVENT_UNREADABLE')
        await term.report(error.details['offset'] as number, error)
      throw error
    } finally {
      term.end()
    }
    // A handler that has outlasted its lease may still store its progress, unless another process has taken over.
    await term.flush()
  }

  /** Leaves the name to a process that can read. @throws the outage, for as long as this one cannot */
  async #standAside(): Promise<void> {
    if (this.#claimant.isHolder) await this.#claimant.release()
    await this.#claimant.reads.read()
    this.#stop.signal.throwIfAborted()
  }

  /** Returns when it is time for the next claim. */
  async #waitForName(claim: Claim): Promise<void> {
    const { name, leaseMs } = this.#spec
    if (!this.#hasLoggedWait && claim.holder > 0) this.#logWait(claim)
    const looks = leaseMs / 4 > lookMs
    const unwatch = looks ? this.#group.names.watch(name, this.#alarm.ring) : undefined
    await this.#alarm.sleep(leaseMs / 4)
    unwatch?.()
  }

  /** Waiting for another process is normal. Only a lease that this node has left behind is a warning. */
  #logWait({ holder, leaseMs, silence }: Claim): void {
    const { logger, survey, nodeId } = this.#ports
    const { name: consumer } = this.#spec
    this.#hasLoggedWait = true
    const what = `the consumer ${JSON.stringify(consumer)} waits`
    // All observers in memory have the same, negative id.
    if (
      nodeId === undefined ||
      nodeId < 0 ||
      survey.nodeOf?.(consumer, holder) !== nodeId ||
      this.#group.holders.has(holder)
    )
      return logger.info(
        { consumer, leaseMs },
        `${what} until its holder closes it, or is silent for ${leaseMs} ms`,
      )
    const waitMs = Math.max(0, Math.ceil(leaseMs - silence.ms))
    logger.warn(
      { code: 'STORE_CONSUMER_WAITING', consumer, waitMs },
      `${what} ${waitMs} ms for a lease that this node did not release; close the store on SIGTERM to avoid that`,
    )
  }

  /**
   * Warns if events were erased before the consumer handled them, as by retention. The count is an upper bound. It goes by
   * type alone if the erasure does not say whom it has overtaken, or says so for another query.
   */
  async #warnIfOvertaken({ ports, spec, term, events }: TermParts): Promise<void> {
    const { position, queries, recorded } = term.first
    const found = await events.erasures(Math.max(position, queries.startedAt, this.#noticed), 0)
    this.#noticed = found.end
    const isWanted = (typeId: string): boolean =>
      spec.query.some(({ typeIds }) => typeIds.length === 0 || typeIds.includes(typeId))
    const count = found.erasures
      .filter(({ typeIds }) => typeIds.some(isWanted))
      .reduce((sum, { removed, lastMissed = Infinity }) => {
        const last = recorded === 'same' ? lastMissed : Infinity
        return sum + removed.filter((offset) => offset > position && offset <= last).length
      }, 0)
    const message = `up to ${count} events were erased before the consumer ${JSON.stringify(spec.name)} had handled them`
    if (count > 0)
      ports.logger.warn({ code: 'STORE_CONSUMER_OVERTAKEN', consumer: spec.name, count }, message)
  }

  #started(): void {
    this.#hasStarted = true
    this.#first.resolve()
  }

  #report(error: Error): void {
    const { logger, meter } = this.#ports
    const { name } = this.#spec
    meter?.add('store_consumer_failures', 1)
    const fields = { code: 'STORE_CONSUMER_FAILED', err: error, consumer: name }
    logger.error(fields, `the consumer ${JSON.stringify(name)} stops in this process: ${errorMessage(error)}`)
  }

  async #close(): Promise<void> {
    const { clock, logger } = this.#ports
    const { name, leaseMs, drainMs, signal } = this.#spec
    signal?.removeEventListener('abort', this.#onAbort)
    this.#stop.abort()
    this.#alarm.ring()
    if (drainMs > 0) {
      this.#term?.drain()
      if (this.#term?.isDraining === true) await within(clock, drainMs, this.#running)
    }
    this.#term?.end()
    await within(
      clock,
      leaseMs,
      Promise.all([this.#running, ...this.#attempts.leftOver.map(({ ended }) => ended)]),
    )
    this.#attempts.waits.release()
    try {
      await this.#term
        ?.flush()
        .catch((error: unknown) => errorCode(error) === 'STORE_CONSUMER_FENCED' || Promise.reject(error))
      if (this.#term !== undefined) await this.#claimant.release()
    } catch (err) {
      if (errorCode(err) !== 'STORE_CLOSED')
        logger.warn(
          { err, consumer: name },
          'cannot release a consumer; another process takes over after its lease',
        )
    }
    this.#onEnd()
  }

  #ask(request: ConsumerRequest): Promise<ConsumerStatus> {
    return askConsumer(this.#ports, this.#spec.name, request)
  }
}
