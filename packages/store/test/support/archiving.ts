import { silentLogger, systemClock } from '@quorate/base'
import { until } from '@quorate/testkit'
import type { Test } from 'tap'
import { type Bucket, openStore, restoreStore } from '../../src/index.ts'
import type { Any } from '../../src/schema/definition/any.ts'
import { people } from './people.ts'

export class MemoryBucket implements Bucket {
  objects = new Map<string, Uint8Array>()
  isAway = false
  /** The reads of a head that have failed because it was away. */
  failedHeadReads = 0
  /** The bytes of segments that were written. */
  segmentBytes = 0

  async put(name: string, bytes: Uint8Array) {
    this.#assertHere()
    if (name.startsWith('segments/')) this.segmentBytes += bytes.length
    this.objects.set(name, Buffer.from(bytes))
  }

  async get(name: string) {
    this.failedHeadReads += Number(this.isAway && name.startsWith('heads/'))
    this.#assertHere()
    return this.objects.get(name)
  }

  async *list(folder: string, { after = '' } = {}) {
    this.#assertHere()
    yield* this.names(folder).filter((name) => name > after)
  }

  async delete(name: string) {
    this.#assertHere()
    this.objects.delete(name)
  }

  names(folder = '') {
    return [...this.objects.keys()].filter((name) => name.startsWith(folder)).toSorted()
  }

  #assertHere() {
    if (this.isAway) throw new Error('the bucket is away')
  }
}

/** Resolves with the store's offset once that can be restored. */
export async function archived(store: Any): Promise<number> {
  await until(async () => (await store.status()).archive.offset >= Math.max(1, store.offset))
  return store.offset
}

/** What a restore must give back. */
export async function contentsOf(store: Any, until = Infinity) {
  const events = store.historyStart === undefined ? [] : await Array.fromAsync(store.events({ until }))
  return { events, rows: [...store.image.profiles] }
}

/** A store on one disk with an archive, on a clock that a test can move, and whose pauses between two attempts are short. */
export function archiving(t: Test, archive: object = {}, options: object = { history: 'permanent' }) {
  const [root, bucket, warnings] = [t.testdir(), new MemoryBucket(), [] as string[]]
  let [skippedMs, count] = [0, 0]
  const clock = {
    now: () => systemClock.now() + skippedMs,
    wallTime: () => systemClock.wallTime() + skippedMs,
    setTimer: (ms: number, run: () => void) =>
      systemClock.setTimer(ms >= 500 && ms <= 4_000 && ms !== 3_000 ? 15 : ms, run),
  }
  const logger = { ...silentLogger, warn: ({ code }: Any) => void warnings.push(code) }
  const all = { clock, logger, commandTimeoutMs: 60_000, archive: { bucket, ...archive }, ...options }
  const restore = (source: object = {}, target: object = {}, definition: Any = people): Promise<Any> =>
    restoreStore(
      definition,
      { bucket, ...source },
      { path: `${root}/restored-${++count}`, logger, ...target },
    )
  return {
    root,
    bucket,
    clock,
    warnings,
    options: all,
    skip: (ms: number) => void (skippedMs += ms),
    open: (definition: Any = people): Promise<Any> =>
      openStore(definition, { path: `${root}/store`, ...all }),
    restore,
    restored: async (source: object = {}) => {
      await using store = await restore(source)
      return await contentsOf(store)
    },
  }
}
