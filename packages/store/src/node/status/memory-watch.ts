import type { Clock, Logger } from '@quorate/base'

/** The memory of a process, as a port. */
export interface ProcessMemory {
  /** The process is killed when it uses more. */
  readonly limitBytes: number
  /** With buffers and native code; 0 if it is unknown. */
  usedBytes(): number
}

const warningShare = 0.8
/** A program's manual clock may run the checks much faster than real time. */
const minIntervalMs = 500

/** Warns once when the process nears its memory limit. In a small container, that comes before the limit of the heap. */
export class MemoryWatch {
  readonly #memory: ProcessMemory
  readonly #clock: Pick<Clock, 'now'>
  readonly #logger: Logger
  #dueMs = -Infinity

  constructor(memory: ProcessMemory, clock: Pick<Clock, 'now'>, logger: Logger) {
    this.#memory = memory
    this.#clock = clock
    this.#logger = logger
  }

  check(): void {
    if (this.#clock.now() < this.#dueMs) return
    this.#dueMs = this.#clock.now() + minIntervalMs
    const { limitBytes } = this.#memory
    const bytes = this.#memory.usedBytes()
    if (bytes < warningShare * limitBytes) return
    this.#dueMs = Infinity
    const [used, limit] = [bytes, limitBytes].map((each) => Math.round(each / 2 ** 20))
    const message = `the process uses ${used} of the ${limit} MiB that its container or machine has, and will be killed at that limit; give it more memory, or move large tables to disk`
    this.#logger.warn({ code: 'STORE_CONTAINER_MEMORY_LOW', bytes, limitBytes }, message)
  }
}
