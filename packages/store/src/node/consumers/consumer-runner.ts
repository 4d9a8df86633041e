import { errorCode, sleep } from '@quorate/base'
import type { ConsumerRequest, ConsumerStatus } from '../../state-machine/system/consumer-command.ts'
import { askConsumer } from './consumer-requests.ts'
import { type ConsumerPorts, type ConsumerSpec, isOutage } from './consumer-spec.ts'
import { ConsumerTerm } from './consumer-term.ts'
import type { Consumer } from './consumer.ts'
import { bounds } from '../../problems/problem.ts'
import { Retry } from '../../problems/retry.ts'

/** Competes for one consumer, and runs a term whenever this process holds it. */
export class ConsumerRunner implements Consumer {
  readonly failed: Promise<Error>
  /** Settles after the first attempt to take the consumer. */
  readonly started: Promise<void>
  readonly #ports: ConsumerPorts
  readonly #spec: ConsumerSpec
  readonly #holder: number
  readonly #onEnd: () => void
  readonly #stop = new AbortController()
  readonly #first = Promise.withResolvers<void>()
  readonly #running: Promise<void>
  #term: ConsumerTerm | undefined
  #hasStarted = false
  #closing: Promise<void> | undefined

  constructor(ports: ConsumerPorts, spec: ConsumerSpec, onEnd: () => void) {
    const failure = Promise.withResolvers<Error>()
    this.#ports = ports
    this.#spec = spec
    this.#holder = 1 + Math.floor(ports.random() * 2 ** 52)
    this.#onEnd = onEnd
    this.failed = failure.promise
    this.started = this.#first.promise
    spec.signal?.addEventListener('abort', this.#onAbort)
    this.#running = this.#run().catch((error: unknown) => {
      if (!this.#hasStarted) this.#first.reject(error)
      else if (this.#stop.signal.aborted || errorCode(error) === 'STORE_CLOSED') return void this.close()
      else this.#report(error as Error)
      void this.close().then(() => failure.resolve(error as Error))
    })
  }

  get isActive(): boolean {
    return this.#term?.isActive === true
  }

  get lagMs(): number {
    return this.#term?.lagMs ?? 0
  }

  async status(): Promise<{ readonly position: number; readonly parked: readonly number[] }> {
    const { position, parked = [] } = await this.#ask({ kind: 'status' })
    return { position, parked }
  }

  async replay(offsets?: readonly number[]): Promise<void> {
    await this.#ask({ kind: 'replay', offsets: offsets as number[] | undefined })
  }

  async discard(offsets?: readonly number[]): Promise<void> {
    await this.#ask({ kind: 'discard', offsets: offsets as number[] | undefined })
  }

  async remove(): Promise<void> {
    await this.close()
    await this.#ask({ kind: 'remove' })
  }

  close(): Promise<void> {
    return (this.#closing ??= this.#close())
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close()
  }

  readonly #onAbort = (): void => void this.close()

  async #run(): Promise<void> {
    const [{ clock, logger }, { name, leaseMs, after }] = [this.#ports, this.#spec]
    const { signal } = this.#stop
    using retry = new Retry(this.#ports, {
      code: 'STORE_CONSUMER_STALLED',
      details: { consumer: name },
      what: `the consumer ${JSON.stringify(name)} cannot advance`,
      backoff: { minMs: Math.min(20, leaseMs / 4), maxMs: leaseMs / 4 },
      afterMs: Math.max(leaseMs, bounds.outageMs),
      steadyMs: leaseMs,
      isLoggedByLoop: true,
    })
    while (!signal.aborted) {
      const askedMs = clock.now()
      let delayMs = leaseMs / 4
      try {
        const status = await this.#ask({ kind: 'acquire', holder: this.#holder, leaseMs, after })
        if (status.holder === this.#holder)
          this.#term = new ConsumerTerm(this.#ports, this.#spec, status, askedMs)
        this.#started()
        if (status.holder === this.#holder && !signal.aborted) await this.#runTerm(this.#term!)
        retry.succeeded()
      } catch (err) {
        // A restore that loses events also loses the positions after them, so the stored one is valid, unless it came from `after`.
        const isAhead = errorCode(err) === 'STORE_HISTORY_LOST' && this.#term?.handled !== after
        if (!isOutage(err) && !isAhead) throw err
        this.#started()
        if (signal.aborted) return
        logger.warn({ err, consumer: name }, 'a consumer continues from its stored position')
        delayMs = retry.failed(err)
      }
      await sleep(clock, delayMs, signal).catch(() => undefined)
    }
  }

  /** A handler that has outlasted its lease may still store its progress, unless another process has taken over. */
  async #runTerm(term: ConsumerTerm): Promise<void> {
    await term.run()
    await term.commit()
  }

  #started(): void {
    this.#hasStarted = true
    this.#first.resolve()
  }

  #report(error: Error): void {
    const [{ logger, meter }, { name }] = [this.#ports, this.#spec]
    meter?.add('store_consumer_failures', 1)
    const fields = { code: 'STORE_CONSUMER_FAILED', err: error, consumer: name }
    logger.error(fields, `the consumer ${JSON.stringify(name)} stops in this process: ${error.message}`)
  }

  async #close(): Promise<void> {
    const [{ clock, logger }, { name, leaseMs, signal }] = [this.#ports, this.#spec]
    const late = Promise.withResolvers<void>()
    signal?.removeEventListener('abort', this.#onAbort)
    this.#stop.abort()
    this.#term?.end()
    const cancel = clock.setTimer(leaseMs, late.resolve)
    await Promise.race([this.#running, late.promise]).finally(cancel)
    try {
      await this.#term
        ?.commit()
        .catch((error: unknown) => errorCode(error) === 'STORE_CONSUMER_FENCED' || Promise.reject(error))
      if (this.#term !== undefined) await this.#ask({ kind: 'release', holder: this.#holder })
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
