import type { Clock } from '@quorate/base'
import type { RestoreProgress } from './restore-source.ts'

type OnProgress = (progress: RestoreProgress) => void

const reportBytes = 65_536
const reportMs = 250

/** Reports the passes over an archive as one phase `verifying`, whose bytes only grow. */
export class ArchiveProgress {
  readonly #clock: Clock
  readonly #onProgress: OnProgress | undefined
  #bytes = 0
  #reported = { bytes: 0, atMs: -Infinity }

  constructor(clock: Clock, onProgress: OnProgress | undefined) {
    this.#clock = clock
    this.#onProgress = onProgress
  }

  /** Counts a chunk or a segment. */
  read(bytes: number): void {
    this.#bytes += bytes
    const newBytes = this.#bytes - this.#reported.bytes
    if (newBytes >= reportBytes || (newBytes > 0 && this.#clock.now() - this.#reported.atMs >= reportMs))
      this.#report()
  }

  /** The listener for one backup. Only the last is written to the target, and the others to the temporary store. */
  ofBackup(isLast: boolean): OnProgress {
    const onProgress = this.#onProgress
    let before: RestoreProgress = { phase: 'verifying', bytes: 0 }
    return (progress) => {
      if (progress.phase === 'writing' && isLast) return onProgress?.(progress)
      this.#bytes += progress.bytes - (progress.phase === before.phase ? before.bytes : 0)
      before = progress
      this.#report()
    }
  }

  #report(): void {
    const onProgress = this.#onProgress
    this.#reported = { bytes: this.#bytes, atMs: this.#clock.now() }
    onProgress?.({ phase: 'verifying', bytes: this.#bytes })
  }
}
