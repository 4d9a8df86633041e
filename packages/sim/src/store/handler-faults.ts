import { sleep } from '@quorate/base'
import { type SeededRandom, seededRandom } from '@quorate/base/testing'
import type { ApplicationOptions, Host } from '../cluster/application.ts'
import { mix } from '../trace.ts'

const salt = 0x420d

/** Whether the handlers of `--store` hang, return on abort and end their processes. It holds for a third of the seeds. */
export function hasHandlerFaults(seed: number): boolean {
  return (mix(mix(salt, seed), salt) >>> 0) % 3 === 0
}

export function untilAborted(signal: AbortSignal): Promise<void> {
  return new Promise((resolve) => {
    if (signal.aborted) resolve()
    else signal.addEventListener('abort', () => resolve())
  })
}

/** Crashes the process of `host` before the next event, and starts another after `absenceMs`. The promise never settles. */
export function endProcess(
  host: Host,
  { time, monitor }: ApplicationOptions,
  absenceMs: number,
): Promise<never> {
  time.setTimer(0, () => {
    if (!host.isCurrent) return
    monitor.reach.handlerDeaths += 1
    host.node.kill()
    time.setTimer(absenceMs, () => void host.node.start())
  })
  return new Promise(() => undefined)
}

/** Mixes faults of a handler into the other faults of a run. It has its own random stream, so runs without them do not depend on it. */
export class HandlerFaults {
  readonly #options: ApplicationOptions
  readonly #random: SeededRandom | undefined
  /** The number of processes that may still end. Each costs the run a restart. */
  #deaths = 6
  /** The calls that end their processes in a row. */
  #streak = 0

  constructor(options: ApplicationOptions) {
    this.#options = options
    // The seed of a cluster is one more than that of its run.
    this.#random = hasHandlerFaults(options.seed - 1) ? seededRandom(options.seed + 0xfa17) : undefined
  }

  /** The fault of the next call, if it has one. After `'return'`, the handler must return without its effect. */
  next(
    host: Host,
    delivery: { readonly signal: AbortSignal },
    stallMs: number,
  ): Promise<'work' | 'return'> | undefined {
    const random = this.#random
    const { monitor, fetchTimeoutMs } = this.#options
    if (random === undefined) return undefined
    if (this.#streak === 0 && random.chance(0.06)) this.#streak = random.pick([1, 3])
    if (this.#streak > 0 && this.#deaths > 0 && !monitor.mustKeepLeader) {
      this.#streak -= 1
      this.#deaths -= 1
      return endProcess(host, this.#options, random() * fetchTimeoutMs)
    }
    if (!random.chance(0.2)) return undefined
    if (random.chance(0.5)) {
      monitor.reach.returnsOnAbort += 1
      return untilAborted(delivery.signal).then(() => 'return')
    }
    monitor.reach.callsHung += 1
    return random.chance(0.5)
      ? new Promise(() => undefined)
      : sleep(host.clock, random.between(1, 6) * stallMs).then(() => 'work')
  }
}
