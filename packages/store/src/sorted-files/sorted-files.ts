import type { Random } from '@quorate/base'
import { BlockReader } from './block-reader.ts'
import { type Files, fileIds } from './files.ts'
import { type Manifest, writeManifest } from './manifest.ts'
import { firstToMerge, MergedEntries } from './merge.ts'
import type { Entries, Entry } from './page.ts'
import { FileCursor, SortedFile, type Span } from './sorted-file.ts'
import { writeSortedFile } from './write-sorted-file.ts'

/** Dependencies of {@link SortedFiles}. */
export interface SortedFilesOptions<State> {
  readonly files: Files
  readonly random: Random
  /** Filters know keys by this many of their first bytes. */
  readonly prefixBytes: number
  /** Bytes of cached filters. As many again are used for index pages. */
  readonly cacheBytes: number
  /** Which entries a merge keeps, given a state that is durable. */
  readonly keeps: (state: State) => (entry: Entry) => boolean
  /** A merge has failed, and has changed nothing. It is tried again after the next new file. */
  readonly onError: (error: unknown) => void
}

/** With this many files, a new one waits for a merge, so that the writer slows down and reads do not. */
const maxFiles = 24
const namePrefix = 'sorted-'

/** A stack of immutable sorted files, which are merged in the background. One manifest commits them together with a state. */
export class SortedFiles<State> {
  /** Oldest first. A merge replaces this array and deletes files, so a reader must not keep either across an `await`. */
  current: readonly SortedFile[]
  readonly blocks: BlockReader
  readonly #options: SortedFilesOptions<State>
  readonly #closed = new AbortController()
  /** The merges in progress, by their newest file. */
  readonly #merges = new Map<SortedFile, Promise<void>>()
  readonly #newId: () => number
  #state: State
  #publishing: Promise<void> = Promise.resolve()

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
    sorted.#startMerge()
    return sorted
  }

  private constructor(options: SortedFilesOptions<State>, { files, state }: Manifest<State>) {
    this.#options = options
    this.#newId = fileIds(options.random, files)
    this.blocks = new BlockReader(options.files, options.cacheBytes)
    this.current = files.map((layout) => new SortedFile(this.blocks, layout))
    this.#state = state
  }

  /**
   * Atomically stores the JSON value `state`, and `added` as the newest file. One call at a time.
   *
   * @returns when both are durable. After a failure, open the files again
   */
  async commit(state: State, added?: Span & { readonly entries: Entries }): Promise<void> {
    if (added === undefined) return this.#publish((files) => files, state)
    while (this.current.length >= maxFiles && this.#merges.size > 0) await Promise.race(this.#merges.values())
    const file = await this.#write(added.entries, added, () => true)
    await this.#publish((files) => [...files, file], state)
    this.#startMerge()
  }

  /** Abandons the merges in progress, and starts no more. Commits still work. */
  async stopMerging(): Promise<void> {
    this.#closed.abort()
    await Promise.all(this.#merges.values())
  }

  #startMerge(): void {
    const idle = this.current.slice(this.current.findLastIndex((file) => this.#merges.has(file)) + 1)
    const first = firstToMerge(idle.map(({ layout }) => layout.bytes))
    const { signal } = this.#closed
    if (first === undefined || signal.aborted) return
    const newest = idle.at(-1)!
    const merging = this.#merge(idle.slice(first)).then(
      () => {
        this.#merges.delete(newest)
        this.#startMerge()
      },
      (error: unknown) => {
        this.#merges.delete(newest)
        if (error !== signal.reason) this.#options.onError(error)
      },
    )
    this.#merges.set(newest, merging)
  }

  async #merge(sources: readonly SortedFile[]): Promise<void> {
    const { files, keeps } = this.#options
    const entries = new MergedEntries(sources.map((file) => new FileCursor(file)))
    const span = { first: sources[0]!.layout.first, last: sources.at(-1)!.layout.last }
    const merged = await this.#write(entries, span, keeps(this.#state), this.#closed.signal)
    await this.#publish((all) => all.toSpliced(all.indexOf(sources[0]!), sources.length, merged))
    for (const { layout } of sources) await files.remove(layout.name)
  }

  async #write(
    entries: Entries,
    { first, last }: Span,
    keeps: (entry: Entry) => boolean,
    signal?: AbortSignal,
  ): Promise<SortedFile> {
    const { files, prefixBytes } = this.#options
    const id = this.#newId()
    const name = namePrefix + id.toString(36)
    try {
      const layout = await writeSortedFile(files, entries, { name, id, prefixBytes, keeps, signal })
      return new SortedFile(this.blocks, { ...layout, first, last })
    } catch (error) {
      await files.remove(name)
      throw error
    }
  }

  /** After one failure, every later call fails, because the manifest on disk may be either one. */
  #publish(change: (files: readonly SortedFile[]) => readonly SortedFile[], state?: State): Promise<void> {
    return (this.#publishing = this.#publishing.then(async () => {
      const next = change(this.current)
      const manifest = { files: next.map(({ layout }) => layout), state: state ?? this.#state }
      await writeManifest(this.#options.files, manifest)
      ;[this.current, this.#state] = [next, manifest.state]
    }))
  }
}
