import type { Clock } from '@quorate/base'
import { sleep } from '@quorate/base'
import type { SeededRandom } from '@quorate/base/testing'
import type { StoreNodeOptions } from '@quorate/store/internal'
import type { Reach } from '../reach.ts'

type IndexPlace = NonNullable<StoreNodeOptions<never>['indexPlace']>
type TablePlace = NonNullable<StoreNodeOptions<never>['tablePlace']>
type Host = { readonly node: { readonly disk: object }; readonly clock: Clock }
type ScratchPlace = NonNullable<StoreNodeOptions<never>['scratchPlace']>
type Directory = Map<string, Uint8Array>

/** The synced files in the two slots of the event index on each simulated disk. */
const indexes = new WeakMap<object, readonly [Directory, Directory]>()
/** The synced files of the disk tables. */
const tables = new WeakMap<object, Directory>()

/**
 * Keeps the event index of a process beside its log, in small files and with a hash that often collides. A write takes time, and
 * is lost in a crash unless it was synced. A byte may be damaged between two processes.
 */
export function indexPlaceOf({ node, clock }: Host, random: SeededRandom, reach: Reach): IndexPlace {
  const slots = indexes.get(node.disk) ?? [new Map<string, Uint8Array>(), new Map<string, Uint8Array>()]
  indexes.set(node.disk, slots)
  for (const synced of slots) {
    if (synced.size === 0 || !random.chance(0.2)) continue
    const [name, bytes] = random.pick([...synced])
    const at = random.upTo(bytes.length)
    synced.set(name, bytes.with(at, bytes[at]! ^ 1))
    reach.indexesDamaged += 1
  }
  const tuning = {
    postingsPerFile: random.pick([20, 200]),
    segmentBytes: 2_048,
    cacheBytes: 4_096,
    hashBits: random.pick([2, 46]),
  }
  const later = delayOn(clock, random)
  return {
    has: (slot) => Promise.resolve(slots[slot].size > 0),
    remove: (slot) => later(() => slots[slot].clear()),
    open: (isFresh, slot = 0) =>
      later(() => {
        if (isFresh) slots[slot].clear()
        return { ...filesOn(slots[slot], later), tuning }
      }),
  }
}

/** Keeps the disk tables of a process beside its log. A write takes time, and is lost in a crash unless it was synced. */
export function tablePlaceOf({ node, clock }: Host, random: SeededRandom, reach: Reach): TablePlace {
  const synced = tables.get(node.disk) ?? new Map<string, Uint8Array>()
  tables.set(node.disk, synced)
  const later = delayOn(clock, random)
  return {
    has: () => Promise.resolve(synced.size > 0),
    open: () => later(() => filesOn(synced, later)),
    // A checkpoint outweighs the rows here, so all files have about one size, and a merge by size would always take them all.
    firstToMerge({ length }) {
      if (length < 3) return undefined
      const first = random.upTo(length - 1)
      reach.partialTableMerges += Number(first > 0)
      return first
    },
  }
}

/** Keeps each page of a copy of the events in a file, which takes so long that erasures come between the pages. */
export function scratchPlaceOf({ clock }: Host, random: SeededRandom): ScratchPlace {
  const maxMs = random.pick([1, 100])
  const open = (): ReturnType<ScratchPlace['open']> => {
    let file = Buffer.alloc(0)
    return Promise.resolve({
      append: (bytes) => ((file = Buffer.concat([file, bytes])), sleep(clock, random.between(0, maxMs))),
      read: (position, length) => Promise.resolve(file.subarray(position, position + length)),
      close: () => Promise.resolve(),
    })
  }
  return { open, tuning: { heapBytes: 0, pageEvents: 40 } }
}

type Delay = <Result>(action: () => Result) => Promise<Result>

function delayOn(clock: Clock, random: SeededRandom): Delay {
  return (action) =>
    new Promise((resolve) => void clock.setTimer(random.between(0, 5), () => resolve(action())))
}

/** It lives until its file is collected, so it must not be a closure over the cluster. */
function release(): void {}

function filesOn(synced: Directory, later: Delay) {
  const cached = new Map(synced)
  let isClosed = false
  const change = async (action: () => unknown): Promise<void> => {
    if (await later(() => isClosed || (action(), false))) throw new Error('the files are closed')
  }
  return {
    list: () => later(() => new Map(Array.from(cached, ([name, bytes]) => [name, bytes.length]))),
    read: (name: string, position: number, target: Uint8Array): void =>
      target.fill(0).set(cached.get(name)?.subarray(position, position + target.length) ?? []),
    hold(name: string) {
      const bytes = cached.get(name)!
      const read = (position: number, target: Uint8Array): void =>
        target.fill(0).set(bytes.subarray(position, position + target.length))
      return { read, release }
    },
    write: (name: string, position: number, bytes: Uint8Array) =>
      change(() => {
        const before = cached.get(name) ?? new Uint8Array()
        const after = new Uint8Array(Math.max(before.length, position + bytes.length))
        after.set(before)
        after.set(bytes, position)
        cached.set(name, after)
      }),
    sync: (name: string) => change(() => synced.set(name, cached.get(name)!)),
    replace: (name: string, bytes: Uint8Array) =>
      change(() => [cached, synced].map((files) => files.set(name, Uint8Array.from(bytes)))),
    remove: (name: string) => change(() => [cached, synced].map((files) => files.delete(name))),
    close: () => later(() => void (isClosed = true)),
  }
}
