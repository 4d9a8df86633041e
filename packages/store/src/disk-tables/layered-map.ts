import { assertInvariant } from '@quorate/base/internal'
import type { StoreError } from '../errors.ts'
import { compareKey, type Entry } from '../sorted-files/page.ts'
import { differences } from '../state-machine/image/differences.ts'
import { mayHavePrefix, orderedMap } from '../state-machine/image/ordered-map.ts'
import { Base } from './base.ts'
import { keyOfEntry, type Layer, present, RangeEntries, spanOf, tombstone, valueOfEntry } from './cursors.ts'
import { afterWrite, type Gap, gapAt, type Gaps, noGaps, withGap } from './gaps.ts'
import { type Bytes, keyIn, type KeyRange } from './keys.ts'
import { type Changes, layerOf, Run } from './run.ts'

/** What all versions of one map share. */
export interface Lineage {
  /** Its sections are those from `first` to before `end`. */
  readonly first: number
  readonly end: number
  readonly health: Health
  /** What the newest commit has, or will have. */
  base: Base
  /** That base is `top` over the base with the id `from`. */
  sealed?: { readonly from: symbol; readonly top: Layer } | undefined
  /** The version that was made last since that commit. The next ones are probably derived from it. */
  newest?: LayeredMap | undefined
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
/**
 * A scan looks for a known gap once in this many consecutive tombstones. It remembers a run of twice as many
 * as a gap.
 */
const tombstonesPerLook = 8
/** Up to this many entries are counted, and more are estimated. */
const maxCounted = 64

/**
 * An immutable sorted map of bytes: a persistent tree of recent changes over a {@link Base}. `seal` and `#catchUp` change its form
 * in place, and never its contents. Reads throw STORE_TABLE_DAMAGED.
 */
export class LayeredMap {
  readonly lineage: Lineage
  #base: Base
  /**
   * The changes over the base. They repeat no tombstone and no `present` entry of the base, which lets `#write`
   * recognize an undone change.
   */
  #changes: Changes
  #unsavedBytes = 0
  #obsoleteBytes = 0
  #gaps: Gaps = noGaps
  /** Its form over the previous base, on which its neighbouring versions may stay. */
  #former: Lineage['sealed']

  constructor(lineage: Lineage, base: Base, changes: Changes = noChanges) {
    this.lineage = lineage
    this.#base = base
    this.#changes = changes
  }

  /** The estimated heap bytes that were written since the last commit that it has. */
  get unsavedBytes(): number {
    this.#catchUp()
    return this.#unsavedBytes
  }

  /** Whether it continues the newest commit, so that sealing it reads no file. */
  get isOnNewestBase(): boolean {
    this.#catchUp()
    return this.#base === this.lineage.base
  }

  /** The estimated bytes in the files that those writes have deleted or replaced. */
  get obsoleteBytes(): number {
    this.#catchUp()
    return this.#obsoleteBytes
  }

  /** @param isExpected - spares the filter of the oldest file @returns {@link tombstone} if there is none */
  get(key: Bytes, isExpected = false): Bytes {
    return this.#top.get(key) ?? this.#below(key, isExpected)
  }

  /**
   * Changes a row. See `OrderedMap` for `owner`.
   *
   * @param pairs - keys, each followed by its value or by {@link tombstone}: the row, and then the entries that change in its indexes
   * @param old - the value that the row has now
   * @param copies - how many indexes have that value too
   */
  with(pairs: readonly Bytes[], old: Bytes, owner: object, copies = 0): LayeredMap {
    this.#catchUp()
    const changes = this.#changes
    const next = new LayeredMap(this.lineage, this.#base, changes)
    next.#unsavedBytes = this.#unsavedBytes
    next.#obsoleteBytes = this.#obsoleteBytes
    if (old === tombstone && (changes instanceof Run ? changes.owner === owner : changes.size === 0)) {
      const run = (next.#changes = changes instanceof Run ? changes : new Run(owner))
      next.#unsavedBytes += run.add(pairs)
    } else {
      next.#changes = this.#top
      next.#write(pairs, old, owner, copies)
    }
    next.#gaps = this.#gaps
    for (let i = 0; i < pairs.length; i += 2)
      if (pairs[i + 1] !== tombstone) next.#gaps = afterWrite(next.#gaps, pairs[i]!)
    return (this.lineage.newest = next)
  }

  /**
   * Yields the entries in `range`, reusing one object. A long run of tombstones is read only once: later
   * scans seek past it.
   */
  *scan(range: KeyRange): Generator<Entry, void, undefined> {
    const { files } = this.#base.version
    const layers = this.#layers
    const { isReverse } = range
    let entries = new RangeEntries(files, layers, range)
    // The current run of tombstones: its length, and its keys at the first look and at the last.
    let length = 0
    let first = tombstone
    let last = tombstone
    while (this.#next(entries)) {
      if (entries.valueStart < entries.end) {
        if (length >= 2 * tombstonesPerLook) this.#remember(first, last)
        length = 0
        yield entries
        continue
      }
      if (length++ % tombstonesPerLook !== 0) continue
      last = keyOfEntry(entries)
      if (length === 1) first = last
      const gap = gapAt(this.#gaps, last)
      if (gap === undefined) continue
      entries = new RangeEntries(files, layers, {
        ...range,
        ...(isReverse ? { to: gap.from } : { from: gap.to }),
      })
      length += tombstonesPerLook - 1
    }
    if (length >= 2 * tombstonesPerLook) this.#remember(first, last)
  }

  /** False if no key starts with `prefix`, which is the part by which the filters know such keys. */
  mayHave(prefix: Bytes): boolean {
    for (const layer of this.#layers) if (mayHavePrefix(layer, prefix)) return true
    return this.#reading(() => this.#base.filesMayHave(prefix))
  }

  /** The number of entries in a range, up to `enough`. A large one is an estimate. */
  count(range: KeyRange, enough: number): number {
    let count = 0
    let bytes = 0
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
    const range = { from: keyIn(this.lineage.first, []), to: keyIn(end, []), isReverse: false }
    if (this.#former?.from === older.#base.id)
      return new LayeredMap(this.lineage, older.#base, this.#former.top).#sinceOnOneBase(older.#copy(), range)
    if (older.#former?.from === this.#base.id)
      return this.#copy().#sinceOnOneBase(new LayeredMap(this.lineage, this.#base, older.#former.top), range)
    if (older.#base !== this.#base) for (const map of [older, this]) map.#catchUp()
    // Copies, because a commit may change the form of either while the caller iterates.
    const was = older.#copy()
    const is = this.#copy()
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
    // If the changes are still a run, no later version has to catch up: deriving one would have turned the
    // run into a tree.
    const sealed = this.#changes instanceof Run ? undefined : { from: this.#base.id, top: this.#changes }
    // Such a version was made before the previous commit, and may have undone a change of it.
    if (this.#base !== lineage.base)
      this.#rebase(this.since(new LayeredMap(lineage, lineage.base), lineage.end))
    const frozen = this.#changes.size > 0 ? this.#changes : undefined
    lineage.sealed = this.#former = sealed
    lineage.newest = undefined
    lineage.base = this.#base = new Base(this.#base.version, frozen)
    this.#changes = noChanges
    this.#unsavedBytes = 0
    this.#obsoleteBytes = 0
    return this.#base
  }

  /** Applies the arguments of {@link with} to a new version. A change that undoes one in the tree leaves no entry. */
  #write(pairs: readonly Bytes[], old: Bytes, owner: object, copies: number): void {
    let top = this.#top
    const isInTree = top.get(pairs[0]!) !== undefined
    if (!isInTree) this.#obsoleteBytes += obsoleteBytesOf(pairs[0]!, old, pairs[1]!) + copies * old.length
    for (let i = 0; i < pairs.length; i += 2) {
      const key = pairs[i]!
      const value = pairs[i + 1]!
      const prior = isInTree ? top.get(key) : undefined
      // An entry that is `present` can only come or go. One with a row may also hide another value in the base.
      const isUndone =
        prior !== undefined &&
        (prior === present || value === present || (value === tombstone && this.#below(key) === tombstone))
      top = isUndone ? top.delete(key, owner) : top.set(key, value, owner)
      this.#unsavedBytes += entryBytes + key.length + value.length
      if (i > 0 && !isUndone && value === tombstone)
        this.#obsoleteBytes += obsoleteBytesOf(key, present, value)
    }
    this.#changes = top
  }

  /** Records a gap between two tombstones, which may be given in either order. */
  #remember(one: Bytes, other: Bytes): void {
    const gap: Gap = one < other ? { from: one, to: `${other}\0` } : { from: other, to: `${one}\0` }
    this.#gaps = withGap(this.#gaps, gap)
    // Give the gap to the newest version too. Callers scan the committed state, but a busy leader derives the
    // next states from a later one, so the gap would be lost.
    const { newest } = this.lineage
    if (newest === undefined || newest === this) return
    for (const map of [this, newest]) map.#catchUp()
    if (newest.#base !== this.#base) return
    let gaps = withGap(newest.#gaps, gap)
    for (const { key, after } of differences(this.#top, newest.#top, Object.is))
      if (after !== tombstone) gaps = afterWrite(gaps, key as Bytes)
    newest.#gaps = gaps
  }

  /** A leader has derived later versions from the one that was sealed. They move to its base, or their tops would keep growing. */
  #catchUp(): void {
    const { sealed } = this.lineage
    if (sealed?.from !== this.#base.id) return
    const range = { from: '', to: keyIn(this.lineage.end, []), isReverse: false }
    this.#former = { from: sealed.from, top: this.#top }
    this.#rebase(this.#sinceOnOneBase(new LayeredMap(this.lineage, this.#base, sealed.top), range))
  }

  #rebase(changes: Iterable<Difference>): void {
    const owner = {}
    let top = noChanges
    let bytes = 0
    let obsolete = 0
    for (const [key, old, value] of changes) {
      top = top.set(key, value, owner)
      bytes += entryBytes + key.length + value.length
      obsolete += obsoleteBytesOf(key, old, value)
    }
    this.#base = this.lineage.base
    this.#changes = top
    this.#unsavedBytes = bytes
    this.#obsoleteBytes = obsolete
  }

  *#sinceOnOneBase(older: LayeredMap, { to }: KeyRange): Generator<Difference, void, undefined> {
    for (const change of differences(older.#top, this.#top, Object.is)) {
      const key = change.key as Bytes
      if (key >= to) return
      const before = change.before ?? this.#below(key)
      const after = change.after ?? this.#below(key)
      if (before !== after) yield [key, before, after]
    }
  }

  *#sinceOnAnyBase(older: LayeredMap, range: KeyRange): Generator<Difference, void, undefined> {
    const oldFiles = older.#base.version.files
    const newFiles = this.#base.version.files
    let shared = 0
    while (shared < oldFiles.length && oldFiles[shared] === newFiles[shared]) shared++
    const common = new LayeredMap(this.lineage, new Base({ files: oldFiles.slice(0, shared) }))
    const was = new RangeEntries(oldFiles.slice(shared), older.#layers, range)
    const is = new RangeEntries(newFiles.slice(shared), this.#layers, range)
    for (let hasOld = older.#next(was), hasNew = this.#next(is); hasOld || hasNew;) {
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

  get #top(): Layer {
    return (this.#changes = layerOf(this.#changes))
  }

  get #layers(): readonly Layer[] {
    const { frozen } = this.#base
    return frozen === undefined ? [this.#top] : [layerOf(frozen), this.#top]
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

/**
 * The bytes that a merge frees once `value` has replaced `old` in the files: the old entry, and `value` too
 * if it is a tombstone.
 */
function obsoleteBytesOf(key: Bytes, old: Bytes, value: Bytes): number {
  return old === tombstone ? 0 : key.length + old.length + (value === tombstone ? key.length : 0)
}
