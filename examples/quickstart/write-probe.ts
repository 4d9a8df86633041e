import { sleep, systemClock } from '@quorate/base'
import type { Controller } from '@quorate/controller'
import type { Store } from '@quorate/store'

/** A write that was committed. */
interface Commit {
  readonly startMs: number
  readonly atMs: number
}

/** Commits one small write after the other. */
export interface WriteProbe {
  /** Resolves with the next commit that `wanted` holds for. Rejects if the probe fails. */
  next(wanted: (commit: Commit) => boolean): Promise<Commit>
  /** Finishes the write in flight. @returns the commits, in order */
  stop(): Promise<readonly Commit[]>
}

const name = 'quickstart.probe'

/**
 * Creates and deletes a topic in turn, until it is stopped. Each write is applied once, even across a failover.
 *
 * @param pauseMs - after each write. Without a pause, the nodes use every core, and a process that starts meanwhile gets little of one
 */
export function startWriteProbe({ execute }: Pick<Store<Controller>, 'execute'>, pauseMs = 0): WriteProbe {
  const commits: Commit[] = []
  const waiting = new Set<{ wanted: (commit: Commit) => boolean; resolve: (commit: Commit) => void }>()
  const stopping = new AbortController()

  const timed = async (write: () => Promise<{ readonly topics: readonly object[] }>): Promise<void> => {
    const startMs = systemClock.now()
    const { topics } = await write()
    const refused = topics.find((topic) => 'error' in topic)
    if (refused !== undefined) throw new Error(`the probe's write was refused: ${JSON.stringify(refused)}`)
    const commit = { startMs, atMs: systemClock.now() }
    commits.push(commit)
    for (const waiter of waiting) {
      if (!waiter.wanted(commit)) continue
      waiting.delete(waiter)
      waiter.resolve(commit)
    }
    if (pauseMs > 0) await sleep(systemClock, pauseMs)
  }
  const run = async (): Promise<void> => {
    while (!stopping.signal.aborted) {
      await timed(() => execute.createTopics({ topics: [{ name, numPartitions: 1, replicationFactor: 1 }] }))
      await timed(() => execute.deleteTopics({ topics: [{ name }] }))
    }
  }
  const finished = run()
  // The failure is reported by `next` and `stop`.
  finished.catch(() => undefined)
  return {
    next: (wanted) =>
      Promise.race([
        new Promise<Commit>((resolve) => waiting.add({ wanted, resolve })),
        finished.then(() => Promise.reject(new Error('the probe was stopped'))),
      ]),
    async stop() {
      stopping.abort()
      await finished
      return commits
    },
  }
}
