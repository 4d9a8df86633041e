import type { Clock } from '@quorate/base'
import { sleep } from '@quorate/base'
import type { SeededRandom } from '@quorate/base/testing'
import { DamagedError, type StoreNodeOptions } from '@quorate/store/internal'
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
  const slots = indexes.getOrInsertComputed(node.disk, () => [
    new Map<string, Uint8Array>(),
    new Map<string, Uint8Array>(),
  ])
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
  const synced = tables.getOrInsertComputed(node.disk, () => new Map())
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
      read: (position, length) => Promise.resolve(Buffer.concat([file.subarray(position)], length)),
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

/** @throws what Linux and Node throw for a name that no file can have */
function checked(name: string): string {
  if (!name.includes('\0') && Buffer.byteLength(name) <= 255) return name
  const code = name.includes('\0') ? 'ERR_INVALID_ARG_VALUE' : 'ENAMETOOLONG'
  throw Object.assign(new Error(`no file can be named ${JSON.stringify(name)}`), { code })
}

function readFully(bytes: Uint8Array, position: number, target: Uint8Array): void {
  if (position + target.length > bytes.length) throw new DamagedError('the file is too short')
  target.set(bytes.subarray(position, position + target.length))
}

function filesOn(synced: Directory, later: Delay) {
  const cached = new Map(synced)
  let isClosed = false
  const assertOpen = (): void => {
    if (isClosed) throw new Error('the files are closed')
  }
  const bytesOf = (name: string): Uint8Array => {
    assertOpen()
    const bytes = cached.get(checked(name))
    if (bytes === undefined) throw new DamagedError(`${name} is missing`)
    return bytes
  }
  const change = async (action: () => unknown): Promise<void> => {
    await later(async () => (assertOpen(), action()))
  }
  return {
    list: () => later(() => new Map(Array.from(cached, ([name, bytes]) => [name, bytes.length]))),
    read: (name: string, position: number, target: Uint8Array): void =>
      readFully(bytesOf(name), position, target),
    hold: (name: string) => ({ read: readFully.bind(undefined, bytesOf(name)), release }),
    write: (name: string, position: number, bytes: Uint8Array) =>
      change(() => {
        const before = position === 0 && !cached.has(checked(name)) ? new Uint8Array() : bytesOf(name)
        const after = new Uint8Array(Math.max(before.length, position + bytes.length))
        after.set(before)
        after.set(bytes, position)
        cached.set(name, after)
      }),
    sync: (name: string) => change(() => cached.has(name) && synced.set(name, cached.get(name)!)),
    replace: (name: string, bytes: Uint8Array) =>
      change(() => {
        // The disk writes the new file under this name first.
        checked(`${name}.aside`)
        for (const files of [cached, synced]) files.set(name, Uint8Array.from(bytes))
      }),
    remove: (name: string) => change(() => [cached, synced].map((files) => files.delete(checked(name)))),
    close: () => later(() => void (isClosed = true)),
  }
}
