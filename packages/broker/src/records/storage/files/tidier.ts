import { forEach } from '../../../serial.ts'
import type { Admission } from '../admission.ts'
import type { Segment } from './log-state.ts'
import { isUntidy, totalBytes } from './rewrite-plan.ts'
import type { StoredLog } from './stored-log.ts'

/** What a {@link Tidier} needs from its storage. */
export interface TidierContext {
  readonly admission: Pick<Admission, 'hasRoomFor'>
  readonly isStopped: () => boolean
  readonly onError: (error: unknown) => void
}

/** Rewrites the segments that are due, one log at a time, if their copy fits beyond the reserve. */
export class Tidier {
  running: Promise<void> | undefined
  readonly #context: TidierContext
  /** Logs that may be due, each with the offset of its last replacement at the last tick, or -1. */
  readonly #untidy = new Map<StoredLog, number>()

  constructor(context: TidierContext) {
    this.#context = context
  }

  changed(log: StoredLog): void {
    if (isUntidy(log.state) && !this.#untidy.has(log)) this.#untidy.set(log, -1)
  }

  /** Whether `segments` of a log can be copied beside those that the replacements of other logs wait for. */
  hasRoomFor(log: StoredLog, segments: readonly Segment[]): Promise<boolean> {
    const others = [...this.#untidy.keys()].filter(
      (other) => other !== log && other.state.replacements.length > 0,
    )
    return this.#context.admission.hasRoomFor(totalBytes([...segments, ...others.flatMap(({ due }) => due)]))
  }

  tick(): void {
    this.running ??= this.#tidy().finally(() => (this.running = undefined))
  }

  async #tidy(): Promise<void> {
    const { admission, isStopped, onError } = this.#context
    await forEach(this.#untidy.keys(), 1, async (log) => {
      const replacedBefore = this.#untidy.get(log)
      const { state } = log
      if (isStopped()) return
      // A compaction that is still running will replace more of the same segment.
      const replacedUpTo = state.replacements.at(-1)?.baseOffset ?? -1
      this.#untidy.set(log, replacedUpTo)
      if (!isUntidy(state) || state.isDamaged) this.#untidy.delete(log)
      else if (replacedUpTo >= 0 ? replacedUpTo === replacedBefore : log.due.length > 0) {
        if (await admission.hasRoomFor(totalBytes(log.due))) await log.tidy().catch(onError)
      }
    })
  }
}
