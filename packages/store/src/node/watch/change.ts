import type { Definition, Image, RecordOf, RowChanges } from '../../schema/definition/parts.ts'

/** A step from one committed image to a later one. A slow reader gets several commits in one step, never a gap. */
export interface Change<D extends Definition> {
  /** The offset of `image`. To resume here later: `changes({ after: offset })`. */
  readonly offset: number
  readonly image: Image<D>
  /** The rows that differ from the previous image, by table. Reading them costs time in proportion to the change. */
  readonly rows: RowChanges<D>
  /**
   * The records written since the previous image, in order. Undefined for the first change without `after`,
   * and if this node's log no longer has all of them. `rows` is complete regardless.
   */
  readonly records: readonly RecordOf<D>[] | undefined
  /** `rows` is the whole image; discard what you had. True for the first change, unless the image at `after` could be rebuilt. */
  readonly reset: boolean
}

/** Options of `changes` and `follow`. */
export interface ChangesOptions {
  /**
   * The offset of the last change or record that was processed. Unless it is very recent, the node rebuilds the image at that
   * offset from a snapshot and the log, which takes the time and memory of a start. Subscribers that resume together share that work.
   * @default the first change has the whole image
   */
  readonly after?: number
  /**
   * Whether a reader that is too far behind for the node's memory is served from the log. Turn it off if you do not use
   * `records`: the reader then always gets the latest image next.
   * @default true
   */
  readonly readLog?: boolean
  /** Ends the iteration. */
  readonly signal?: AbortSignal
}
