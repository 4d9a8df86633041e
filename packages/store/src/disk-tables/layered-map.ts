import { assertInvariant } from '@quorate/base'
import type { StoreError } from '../errors.ts'
import { compareKey, type Entry } from '../sorted-files/page.ts'
import { differences } from '../state-machine/image/differences.ts'
import { mayHavePrefix, orderedMap } from '../state-machine/image/ordered-map.ts'
import { Base } from './base.ts'
import { keyOfEntry, type Layer, RangeEntries, spanOf, tombstone, valueOfEntry } from './cursors.ts'
import { afterWrite, narrowed, withGap } from './gaps.ts'
import { type Bytes, keyIn, type KeyRange } from './keys.ts'

/** What all versions of one map share. */
export interface Lineage {
  /** Its sections are those from `first` to before `end`. */
  readonly first: number
  readonly end: number
  readonly health: Health
  /** What the newest commit has, or will have. */
  base: Base
  /** That base is `top` over the base with the id `from`. */
  sealed?: { readonly from: symbol; readonly top: Layer }
}

/** Whether a read of some files has ever failed. */
export interface Health {
  readonly failure: StoreError | undefined
  /** Takes note of a failed read. @returns STORE_TABLE_DAMAGED */
  fail(cause: unknown): StoreError
}

/** A key with its old and its new value. */
export type Difference = readonly [key: Bytes, before: Bytes, after: Bytes]

const noChanges: Layer = orderedMap()
/** The heap bytes of an entry beside its key and value: the headers of two strings, and its share of the tree. */
const entryBytes = 72
/** A scan remembers a run of this many tombstones. */
const minGapEntries = 64
/** Up to this many entries are counted, and more are estimated. */
const maxCounted = 64

/**
 * An immutable sorted map of bytes: a persistent tree of recent changes over a {@link Base}. `seal` and `#catchUp` change its form
 * in place, and never its contents. Reads throw STORE_TABLE_DAMAGED.
 */
export class LayeredMap {
  readonly lineage: Lineage
  #unsavedBytes: number
  #base: Base
  #top: Layer
  /** Ranges that are known to be empty. */
  #gaps: readonly KeyRange[]

  constructor(
    lineage: Lineage,
    base: Base,
    top = noChanges,
    unsavedBytes = 0,
    gaps: readonly KeyRange[] = [],
  ) {
    this.lineage = lineage
    this.#base = base
    this.#top = top
    this.#unsavedBytes = unsavedBytes
    this.#gaps = gaps
  }

  /** The estimated heap bytes that were written since the last commit that it has. */
  get unsavedBytes(): number {
    this.#catchUp()
    return this.#unsavedBytes
  }

  /** @param isExpected - spares the filter of the oldest file @returns {@link tombstone} if there is none */
  get(key: Bytes, isExpected = false): Bytes {
    return this.#top.get(key) ?? this.#below(key, isExpected)
  }

  /** Sets keys, each followed by its value or by {@link tombstone}. See `OrderedMap` for `owner`. */
  with(pairs: readonly Bytes[], owner: object): LayeredMap {
    this.#catchUp()
    let [top, bytes, gaps] = [this.#top, this.#unsavedBytes, this.#gaps]
    for (let i = 0; i < pairs.length; i += 2) {
      const [key, value] = [pairs[i]!, pairs[i + 1]!]
      top = top.set(key, value, owner)
      bytes += entryBytes + key.length + value.length
      if (gaps.length > 0 && value !== tombstone) gaps = afterWrite(gaps, key)
    }
    return new LayeredMap(this.lineage, this.#base, top, bytes, gaps)
  }

  /** Yields one object, which it changes for each entry. */
  *scan(wanted: KeyRange): Generator<Entry, void, undefined> {
    const range = narrowed(wanted, this.#gaps)
    if (range.from >= range.to) return
    const entries = new RangeEntries(this.#base.version.files, this.#layers, range)
    let [skipped, hasEntry] = [0, this.#next(entries)]
    for (; hasEntry && entries.valueStart === entries.end; skipped++) hasEntry = this.#next(entries)
    if (skipped >= minGapEntries)
      this.#gaps = withGap(this.#gaps, wanted, hasEntry ? keyOfEntry(entries) : undefined)
    for (; hasEntry; hasEntry = this.#next(entries)) if (entries.valueStart < entries.end) yield entries
  }

  /** False if no key starts with `prefix`, which is the part by which the filters know such keys. */
  mayHave(prefix: Bytes): boolean {
    for (const layer of this.#layers) if (mayHavePrefix(layer, prefix)) return true
    return this.#reading(() => this.#base.filesMayHave(prefix))
  }

  /** The number of entries in a range, up to `enough`. A large one is an estimate. */
  count(range: KeyRange, enough: number): number {
    let [count, bytes] = [0, 0]
    for (const { keyStart, end } of this.scan(range)) {
      bytes += end - keyStart
      if (++count >= enough) return count
      if (count < maxCounted) continue
      const inFiles = (count * this.#reading(() => this.#base.bytesInFiles(range))) / bytes
      return this.#layers.reduce((sum, layer) => sum + layer.count(spanOf(range)), count + inFiles)
    }
    return count
  }

  /** The differences in the sections before `end`, in key order. It reads only the layers and files that the two do not share. */
  since(older: LayeredMap, end: number): Generator<Difference, void, undefined> {
    if (older.#base !== this.#base) for (const map of [older, this]) map.#catchUp()
    const range = { from: keyIn(this.lineage.first, []), to: keyIn(end, []), isReverse: false }
    // Copies, because a commit may change the form of either while the caller iterates.
    const [was, is] = [older.#copy(), this.#copy()]
    return was.#base === is.#base ? is.#sinceOnOneBase(was, range) : is.#sinceOnAnyBase(was, range)
  }

  /** Makes its contents the base of its lineage, whose frozen layer the caller then writes. The previous one must be written. */
  seal(): Base {
    const { lineage } = this
    assertInvariant(
      lineage.base.frozen === undefined,
      'the previous base is written before the next is sealed',
    )
    this.#catchUp()
    const sealed = { from: this.#base.id, top: this.#top }
    // Such a version was made before the previous commit, and may have undone a change of it.
    if (this.#base !== lineage.base)
      this.#rebase(this.since(new LayeredMap(lineage, lineage.base), lineage.end))
    lineage.sealed = sealed
    lineage.base = this.#base = new Base(this.#base.version, this.#top.size > 0 ? this.#top : undefined)
    this.#top = noChanges
    this.#unsavedBytes = 0
    return this.#base
  }

  /** A leader has derived later versions from the one that was sealed. They move to its base, or their tops would keep growing. */
  #catchUp(): void {
    const { sealed } = this.lineage
    if (sealed?.from !== this.#base.id) return
    const range = { from: '', to: keyIn(this.lineage.end, []), isReverse: false }
    this.#rebase(this.#sinceOnOneBase(new LayeredMap(this.lineage, this.#base, sealed.top), range))
  }

  #rebase(changes: Iterable<Difference>): void {
    const owner = {}
    let [top, bytes] = [noChanges, 0]
    for (const [key, , value] of changes) {
      top = top.set(key, value, owner)
      bytes += entryBytes + key.length + value.length
    }
    ;[this.#base, this.#top, this.#unsavedBytes] = [this.lineage.base, top, bytes]
  }

  *#sinceOnOneBase(older: LayeredMap, { to }: KeyRange): Generator<Difference, void, undefined> {
    for (const change of differences(older.#top, this.#top, Object.is)) {
      const key = change.key as Bytes
      if (key >= to) return
      const [before, after] = [change.before ?? this.#below(key), change.after ?? this.#below(key)]
      if (before !== after) yield [key, before, after]
    }
  }

  *#sinceOnAnyBase(older: LayeredMap, range: KeyRange): Generator<Difference, void, undefined> {
    const [oldFiles, newFiles] = [older.#base.version.files, this.#base.version.files]
    let shared = 0
    while (shared < oldFiles.length && oldFiles[shared] === newFiles[shared]) shared++
    const common = new LayeredMap(this.lineage, new Base({ files: oldFiles.slice(0, shared) }))
    const was = new RangeEntries(oldFiles.slice(shared), older.#layers, range)
    const is = new RangeEntries(newFiles.slice(shared), this.#layers, range)
    for (let [hasOld, hasNew] = [older.#next(was), this.#next(is)]; hasOld || hasNew;) {
      const order = hasOld && hasNew ? compareKey(was, is.bytes, is.keyStart, is.valueStart) : hasOld ? -1 : 1
      const key = keyOfEntry(order <= 0 ? was : is)
      const before = order <= 0 ? valueOfEntry(was) : common.get(key)
      const after = order >= 0 ? valueOfEntry(is) : common.get(key)
      if (before !== after) yield [key, before, after]
      if (order <= 0) hasOld = older.#next(was)
      if (order >= 0) hasNew = this.#next(is)
    }
  }

  #copy(): LayeredMap {
    return new LayeredMap(this.lineage, this.#base, this.#top)
  }

  get #layers(): readonly Layer[] {
    const { frozen } = this.#base
    return frozen === undefined ? [this.#top] : [frozen, this.#top]
  }

  #below(key: Bytes, isExpected = false): Bytes {
    // The other sections are indexes.
    const isFiltered = ((key.charCodeAt(0) << 8) | key.charCodeAt(1)) === this.lineage.first
    return this.#reading(() => this.#base.get(key, isFiltered ? Number(isExpected) : Infinity))
  }

  #next(entries: RangeEntries): boolean {
    try {
      return entries.next()
    } catch (error) {
      throw this.lineage.health.fail(error)
    }
  }

  #reading<Result>(read: () => Result): Result {
    try {
      return read()
    } catch (error) {
      throw this.lineage.health.fail(error)
    }
  }
}
