import { type Clock, sleep } from '@quorate/base'
import type { SeededRandom } from '@quorate/base/testing'
import type { DiskLabel } from '../../../src/index.ts'
import type { DiskStamp } from '../../../src/stamps/stamps.ts'
import { sessionTimeoutMs, type Volume } from '../sharded-system.ts'
import type { Observer } from './observer.ts'

/** Delays, fails and cuts the writes of labels, and checks which disks the servers take for older copies. */
export class Labels {
  /** The share of writes that are slow before their effect, and of those that are slow to sync. A third as many fail. */
  share = 0
  /** Whether the write before a registration may fail too, which stops the server. */
  failsStarts = false
  /** The machines whose server has stopped in that way. */
  readonly failed = new Set<number>()
  readonly #clock: Clock
  readonly #random: SeededRandom
  readonly #observer: Observer
  /** By machine. */
  readonly #running = new Map<number, AbortController>()
  readonly #lastTried = new Map<number, DiskStamp>()
  /** The ids of killed processes, whose queued writes still come. */
  readonly #dead = new Set<string | undefined>()

  constructor(clock: Clock, random: SeededRandom, observer: Observer) {
    this.#clock = clock
    this.#random = random
    this.#observer = observer
  }

  get isWriting(): boolean {
    return this.#running.size > 0
  }

  async write(machine: number, disk: Volume, label: DiskLabel): Promise<void> {
    const { directoryId, stamps } = label
    const [last, next] = [this.#lastTried.get(machine), stamps!.at(-1)!]
    if (this.#dead.has(next.incarnationId)) throw new Error('the process is dead')
    this.#observer.trace?.(`machine ${machine} labels ${directoryId} with ${JSON.stringify(next)}`)
    if (directoryId !== (disk.label?.directoryId ?? directoryId)) this.takenForOld(machine, disk)
    else if (disk.old?.isEvident === true && disk.old.id === directoryId)
      this.#observer.violate(`machine ${machine} takes an older copy for its disk`)
    const isStart =
      directoryId !== disk.label?.directoryId ||
      last?.incarnationId !== next.incarnationId ||
      last.count === next.count
    const cut = new AbortController()
    this.#lastTried.set(machine, next)
    this.#running.set(machine, cut)
    try {
      await this.#disturb(machine, isStart, 'before', cut.signal)
      disk.synced ??= { label: disk.label }
      disk.label = label
      await this.#disturb(machine, isStart, 'after', cut.signal)
      delete disk.synced
    } finally {
      this.#running.delete(machine)
    }
  }

  /** A server has warned of its disk, or gives it a new id. */
  takenForOld(machine: number, { old, label }: Volume): void {
    if (old?.id !== label?.directoryId)
      this.#observer.violate(`machine ${machine} takes a complete disk for an older copy`)
  }

  kill(machine: number): void {
    const cut = this.#running.get(machine)
    if (cut?.signal.aborted === false) this.#observer.count('label writes cut by a crash')
    cut?.abort()
    this.#dead.add(this.#lastTried.get(machine)?.incarnationId)
    this.failed.delete(machine)
  }

  /** A label that has not been synced outlives its process, but perhaps not a power cut. */
  losePower(disk: Volume): void {
    if (disk.synced !== undefined && this.#random.chance(0.7)) {
      this.#observer.count('unsynced labels dropped')
      disk.label = disk.synced.label
    }
    delete disk.synced
  }

  async #disturb(machine: number, isStart: boolean, when: string, signal: AbortSignal): Promise<void> {
    const random = this.#random
    if (this.share > 0 && random.chance(this.share)) {
      this.#observer.count(`label writes slow ${when} the effect`)
      await sleep(this.#clock, random.between(0, random.pick([100, 500, 1.5 * sessionTimeoutMs])), signal)
    }
    if (this.share === 0 || (isStart && !this.failsStarts) || !random.chance(this.share / 3)) return
    this.#observer.count(`label writes failed ${when} the effect`)
    if (isStart) this.failed.add(machine)
    throw new Error('I/O error')
  }
}
