import { readFileSync } from 'node:fs'

/**
 * Samples the resident memory of a process on Linux. The total includes the files that LevelDB maps, which are page cache: the
 * kernel reclaims them, and they follow the amount of data that was read and not the number of clients.
 */
export class PeakMemory implements Disposable {
  anonymousBytes = 0
  totalBytes = 0
  readonly #pid: number
  readonly #timer = setInterval(() => this.#sample(), 20)

  constructor(pid: number) {
    this.#pid = pid
    this.#sample()
  }

  [Symbol.dispose](): void {
    clearInterval(this.#timer)
  }

  #sample(): void {
    try {
      const status = readFileSync(`/proc/${this.#pid}/status`, 'utf8')
      const bytes = (pattern: RegExp): number => Number(pattern.exec(status)?.[1] ?? 0) * 1024
      this.anonymousBytes = Math.max(this.anonymousBytes, bytes(/^RssAnon:\s*(\d+)/m))
      this.totalBytes = Math.max(this.totalBytes, bytes(/^VmHWM:\s*(\d+)/m))
    } catch (error) {
      // The campaign reports a process that has ended.
      if (this.totalBytes === 0) throw error
    }
  }
}
