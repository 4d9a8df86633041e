import type { Random } from '@quorate/base'
import { assertInvariant } from '@quorate/base/internal'
import { BlockReader } from './block-reader.ts'
import { type Files, fileIds, type ReadAt } from './files.ts'
import { type Manifest, writeManifest } from './manifest.ts'
import { firstToMerge, isWasteful, MergedEntries, obsoleteBytesIn } from './merge.ts'
import type { Entries, Entry } from './page.ts'
import { FileCursor, type FileLayout, SortedFile, type Span } from './sorted-file.ts'
import { writeSortedFile } from './write-sorted-file.ts'

/** Dependencies of {@link SortedFiles}. */
export interface SortedFilesOptions<State> {
  readonly files: Files
  /** The same files, for the writes of merges. @default `files` */
  readonly mergeFiles?: Files
  readonly random: Random
  /** Filters know keys by this many of their first bytes. */
  readonly prefixBytes: number
  /** Where that part ends, if its length varies. */
  readonly filteredEnd?: (entry: Entry) => number
  /** Bytes of cached filters, with as many again for index pages; or a cache to share. */
  readonly cache: number | BlockReader
  /** Which entries a merge keeps, given a state that is durable, and the files before its sources. It is asked in key order. */
  readonly keeps: (state: State, older: readonly SortedFile[]) => (entry: Entry) => boolean
  /** Above this many files, the steps of writes and merges grow, which takes time from a busy writer. @default they stay short */
  readonly targetFiles?: number
  /** @default the oldest if {@link isWasteful}, and otherwise {@link firstToMerge} */
  readonly firstToMerge?: typeof firstToMerge | undefined
  /** Opens a file so that it outlasts its deletion. @default it is read by name */
  readonly hold?: (layout: FileLayout) => ReadAt
  /** Called in the step that changes `current`: for a commit, or otherwise for a merge. */
  readonly onChange?: (isCommit: boolean) => void
  /** A merge has failed, and has changed nothing. It is tried again after the next new file, or by `startMerge`. */
  readonly onError: (error: unknown) => void
}

/** With this many files, a new one waits for a merge, so that the writer slows down and reads do not. */
const maxFiles = 24
/** The longest step takes tens of milliseconds. */
const maxHaste = 16
const namePrefix = 'sorted-'

/** A stack of immutable sorted files, which are merged in the background. One manifest commits them together with a state. */
export class SortedFiles<State> {
  /** Oldest first. A merge replaces this array and deletes files, so without `hold` a reader must not keep either across an `await`. */
  current: readonly SortedFile[]
  readonly blocks: BlockReader
  readonly #options: SortedFilesOptions<State>
  readonly #closed = new AbortController()
  /** The merges in progress, by their newest file. */
  readonly #merges = new Map<SortedFile, Promise<void>>()
  readonly #newId: () => number
  #state: State
  #publishing: Promise<unknown> = Promise.resolve()
  /** Files that the manifest on disk may list, because its write has failed. */
  readonly #unlisted: string[] = []
  #isMergingAll = false
  /** The calls that must not overlap with another of their kind. */
  readonly #running = new Set<'commit' | 'mergeAll'>()

  /** Deletes the files that `manifest` does not list, and resumes merging. @param sizes - of all files @throws DamagedError */
  static async open<State>(
    options: SortedFilesOptions<State>,
    manifest: Manifest<State>,
    sizes: ReadonlyMap<string, number>,
  ): Promise<SortedFiles<State>> {
    const sorted = new SortedFiles(options, manifest)
    for (const name of sizes.keys())
      if (name.startsWith(namePrefix) && !manifest.files.some((file) => file.name === name))
        await options.files.remove(name)
    sorted.startMerge()
    return sorted
  }

  /** Touches no file unless the manifest lists one. */
  constructor(options: SortedFilesOptions<State>, { files, state }: Manifest<State>) {
    this.#options = options
    this.#newId = fileIds(options.random, files)
    this.blocks = typeof options.cache === 'number' ? new BlockReader(options.cache) : options.cache
    this.current = files.map((layout) => this.#open(layout))
    this.#state = state
  }

  /**
   * Atomically stores the JSON value `state`, and `added` as the newest file. One call at a time.
   *
   * @returns when both are durable. After a failure, the directory has either commit until the next one succeeds
   */
  async commit(state: State, added?: Span & { readonly entries: Entries }): Promise<void> {
    using _ = this.#alone('commit')
    if (added === undefined) return await this.#publish((files) => files, state)
    while (this.current.length >= maxFiles && this.#merges.size > 0) await Promise.race(this.#merges.values())
    const file = await this.#write(this.#options.files, added.entries, added, () => true)
    await this.#publish((files) => [...files, file], state, file)
    this.startMerge()
  }

  /** Merges the current files into one, so that no file has a replaced entry of theirs. One call at a time. */
  async mergeAll(): Promise<void> {
    using _ = this.#alone('mergeAll')
    this.#isMergingAll = true
    await Promise.all(this.#merges.values())
    this.#isMergingAll = false
    if (this.current.length > 0) await this.#track(this.current)
  }

  /** Starts the merge that is due, if any. */
  startMerge(): void {
    const idle = this.current.slice(this.current.findLastIndex((file) => this.#merges.has(file)) + 1)
    const layouts = idle.map(({ layout }) => layout)
    const { firstToMerge: choose = this.#merges.size === 0 && isWasteful(layouts) ? () => 0 : firstToMerge } =
      this.#options
    const first = choose(layouts.map(({ bytes }) => bytes))
    const { signal } = this.#closed
    if (first === undefined || signal.aborted || this.#isMergingAll) return
    this.#track(idle.slice(first)).catch((error: unknown) => {
      if (error !== signal.reason) this.#options.onError(error)
    })
  }

  /** Abandons the merges in progress, and starts no more. Commits still work. */
  async stopMerging(reason?: Error): Promise<void> {
    this.#closed.abort(reason)
    await Promise.all(this.#merges.values())
  }

  #alone(call: 'commit' | 'mergeAll'): Disposable {
    assertInvariant(!this.#running.has(call), `sorted files take one ${call} at a time`)
    this.#running.add(call)
    return { [Symbol.dispose]: () => void this.#running.delete(call) }
  }

  #track(sources: readonly SortedFile[]): Promise<void> {
    const newest = sources.at(-1)!
    assertInvariant(
      !sources.some((file) => this.#merges.has(file)),
      'a file is the source of one merge at a time',
    )
    const merging = this.#merge(sources).finally(() => this.#merges.delete(newest))
    // The caller gets the failure.
    const ended = merging.then(
      () => this.startMerge(),
      () => undefined,
    )
    this.#merges.set(newest, ended)
    return merging
  }

  async #merge(sources: readonly SortedFile[]): Promise<void> {
    const { files, mergeFiles = files, keeps } = this.#options
    const entries = new MergedEntries(sources.map((file) => new FileCursor(file)))
    const older = this.current.slice(0, this.current.indexOf(sources[0]!))
    const obsoleteBytes = older.length === 0 ? 0 : obsoleteBytesIn(sources.map(({ layout }) => layout))
    const span = { first: sources[0]!.layout.first, last: sources.at(-1)!.layout.last, obsoleteBytes }
    const isKept = keeps(this.#state, older)
    const merged = await this.#write(mergeFiles, entries, span, isKept, this.#closed.signal)
    await this.#publish(
      (all) => {
        const first = all.indexOf(sources[0]!)
        const areAdjacent = sources.every((file, index) => file === all[first + index])
        assertInvariant(areAdjacent, 'the sources of a merge are current files, and adjacent')
        return all.toSpliced(first, sources.length, merged)
      },
      undefined,
      merged,
    )
    for (const { source } of sources) this.blocks.forget(source)
    for (const { layout } of sources) await files.remove(layout.name)
  }

  #open(layout: FileLayout & Span): SortedFile {
    const { files, hold } = this.#options
    return new SortedFile(this.blocks, layout, hold?.(layout) ?? files.read.bind(files, layout.name))
  }

  async #write(
    files: Files,
    entries: Entries,
    { first, last, obsoleteBytes = 0 }: Span,
    keeps: (entry: Entry) => boolean,
    signal?: AbortSignal,
  ): Promise<SortedFile> {
    const { prefixBytes, filteredEnd, targetFiles = Infinity } = this.#options
    const haste = (): number => Math.min(maxHaste, 2 ** Math.max(0, this.current.length - targetFiles))
    const id = this.#newId()
    const name = namePrefix + id.toString(36)
    try {
      const layout = await writeSortedFile(files, entries, {
        name,
        id,
        prefixBytes,
        filteredEnd,
        keeps,
        haste,
        signal,
      })
      return this.#open({ ...layout, first, last, ...(obsoleteBytes > 0 && { obsoleteBytes }) })
    } catch (error) {
      await files.remove(name)
      throw error
    }
  }

  #publish(
    change: (files: readonly SortedFile[]) => readonly SortedFile[],
    state?: State,
    added?: SortedFile,
  ): Promise<void> {
    const { files, onChange } = this.#options
    const published = this.#publishing.then(async () => {
      const next = change(this.current)
      const manifest = { files: next.map(({ layout }) => layout), state: state ?? this.#state }
      assertConsistent(manifest.files)
      try {
        await writeManifest(files, manifest)
      } catch (error) {
        if (added !== undefined) this.#unlisted.push(added.layout.name)
        throw error
      }
      this.current = next
      this.#state = manifest.state
      onChange?.(state !== undefined)
      // The next opening deletes one that remains.
      for (const name of this.#unlisted.splice(0)) await files.remove(name).catch(this.#options.onError)
    })
    // The caller gets the failure.
    this.#publishing = published.catch(() => undefined)
    return published
  }
}

function assertConsistent(files: readonly (FileLayout & Span)[]): void {
  assertInvariant(new Set(files.map(({ id }) => id)).size === files.length, 'a manifest lists each file once')
  assertInvariant(
    files.every(({ first }, i) => i === 0 || files[i - 1]!.last <= first),
    'a manifest lists its files oldest first',
  )
}
