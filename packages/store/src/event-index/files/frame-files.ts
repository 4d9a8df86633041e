import { ByteWriter } from '../../schema/bytes/byte-writer.ts'
import { checksumBytes, DamagedError, type Files, seal, verify } from '../../sorted-files/files.ts'

/** One file of a sequence of frames, and the position of its first. */
interface Segment {
  readonly name: string
  readonly id: number
  readonly start: number
  /** The position and the checksum of its last flushed frame. They tell it from the same file in a copy of the store that has diverged. */
  readonly last?: readonly [position: number, checksum: number]
}

/** What a manifest records about a sequence of frames. Bytes after `end` were not committed, and are overwritten. */
export interface SavedFrames {
  readonly segments: readonly Segment[]
  readonly end: number
}

/** Dependencies of {@link FrameFiles}. */
export interface FrameFilesOptions {
  readonly files: Files
  readonly newId: () => number
  readonly segmentBytes: number
}

/** Where a frame is, including its header. */
export interface Place {
  readonly position: number
  readonly length: number
}

/** Frames that are not in their file yet. */
interface Pending {
  readonly start: number
  readonly out: ByteWriter
}

export const noFrames: SavedFrames = { segments: [], end: 0 }
/** A checksum and a length. */
const frameHeaderBytes = checksumBytes + 4
/** Reading this many bytes between two frames costs less than a second read. */
export const maxGapBytes = 2_048
const scanBytes = 262_144

/** A sequence of checksummed frames in append-only files. Reads see a frame at once, block the event loop, and throw `DamagedError`. */
export class FrameFiles {
  /** Counts the reads from files. */
  reads = 0
  readonly #kind: string
  readonly #options: FrameFilesOptions
  #segments: readonly Segment[]
  #buffered: Pending
  #writing: Pending | undefined
  #lastPosition = 0

  /** @param kind - begins the names of the files */
  constructor(kind: string, { segments, end }: SavedFrames, options: FrameFilesOptions) {
    this.#kind = kind
    this.#options = options
    this.#segments = segments
    this.#buffered = { start: end, out: new ByteWriter() }
  }

  /** The position of the first frame that was not dropped. */
  get start(): number {
    return this.#segments[0]?.start ?? 0
  }

  /** The position of the first frame of the second file, if there is one. */
  get secondStart(): number | undefined {
    return this.#segments[1]?.start
  }

  get end(): number {
    return this.#buffered.start + this.#buffered.out.length
  }

  get bufferedBytes(): number {
    return this.#buffered.out.length
  }

  get names(): string[] {
    return this.#segments.map(({ name }) => name)
  }

  /** Checks at an opening that each file ends as it did at the flush. @throws DamagedError */
  verifyEnds(sizes: ReadonlyMap<string, number>): void {
    for (const [index, segment] of this.#segments.entries()) {
      const { name, start, last: [position, checksum] = [start, NaN] } = segment
      if ((sizes.get(name) ?? 0) < this.#endOf(index) - start)
        throw new DamagedError(`${name} is missing or too short`)
      if (this.#bytes(segment, position, position + checksumBytes).readUInt32LE() !== checksum)
        throw new DamagedError(`${name} does not end with the frame that the manifest names`)
    }
  }

  /** Begins a frame. The caller writes its payload to the result, and then calls {@link finish}. */
  begin(): ByteWriter {
    const { start, out } = this.#buffered
    const last = this.#segments.at(-1)
    // Files grow with the total, so that there are few.
    const isFull = (bytes: number): boolean =>
      bytes >= Math.max(this.#options.segmentBytes, (start - this.start) / 8)
    if (out.length === 0 && (last === undefined || isFull(start - last.start))) {
      const id = this.#options.newId()
      this.#segments = [...this.#segments, { name: `${this.#kind}-${id.toString(36)}`, id, start }]
    }
    out.reserve(frameHeaderBytes)
    out.length += frameHeaderBytes
    return out
  }

  /** @param position - {@link end} before the frame began @returns the length of the frame */
  finish(position: number): number {
    const { start, out } = this.#buffered
    const length = this.end - position
    out.bytes.writeUInt32LE(length, position - start + checksumBytes)
    seal(out.bytes, position - start, out.length, this.#segments.at(-1)!.id + position)
    this.#lastPosition = position
    return length
  }

  /** Calls `onFrame` with each frame of `places`, which ascend. Its payload is in `bytes` from `start`, and the caller may keep it. */
  read(places: readonly Place[], onFrame: (bytes: Buffer, start: number, index: number) => void): void {
    for (let first = 0, next = 1; first < places.length; first = next++) {
      const start = places[first]!.position
      const [segment, limit] = this.#extentOf(start)
      let end = start + places[first]!.length
      for (; next < places.length; next++) {
        const { position, length } = places[next]!
        if (position - end > maxGapBytes || position >= limit) break
        end = position + length
      }
      const bytes = this.#bytes(segment, start, end)
      for (let index = first; index < next; index++) {
        const { position, length } = places[index]!
        verify(bytes, position - start, position - start + length, segment.id + position, segment.name)
        onFrame(bytes, position - start + frameHeaderBytes, index)
      }
    }
  }

  /** The frames from position `from` on, with their payloads. @param readAhead - bytes to read at once */
  *scan(
    from: number,
    readAhead: number = scanBytes,
  ): Generator<Place & { readonly payload: Buffer }, void, undefined> {
    for (let position = from, wanted = readAhead; position < this.end;) {
      const [segment, limit] = this.#extentOf(position)
      const bytes = this.#bytes(segment, position, Math.min(position + Math.max(wanted, readAhead), limit))
      for (let at = 0; at < bytes.length; [at, position] = [at + wanted, position + wanted]) {
        wanted =
          at + frameHeaderBytes > bytes.length ? frameHeaderBytes : bytes.readUInt32LE(at + checksumBytes)
        if (wanted < frameHeaderBytes || position + wanted > limit)
          throw new DamagedError(`a frame of ${segment.name} has a wrong length`)
        if (at + wanted > bytes.length) break
        verify(bytes, at, at + wanted, segment.id + position, segment.name)
        yield { position, length: wanted, payload: bytes.subarray(at + frameHeaderBytes, at + wanted) }
      }
    }
  }

  /** Forgets the first file. @returns its name, to delete it once a manifest without it is durable */
  dropFirst(): string {
    const name = this.#segments[0]!.name
    this.#segments = this.#segments.slice(1)
    return name
  }

  /** Makes the frames durable that exist at the call. One call at a time, and none after a failure. */
  async flush(): Promise<SavedFrames> {
    const { files } = this.#options
    const { start, out } = this.#buffered
    if (out.length === 0) return { segments: this.#segments, end: this.end }
    const last = [this.#lastPosition, out.bytes.readUInt32LE(this.#lastPosition - start)] as const
    const segment = { ...this.#segments.at(-1)!, last }
    this.#segments = [...this.#segments.slice(0, -1), segment]
    const saved = { segments: this.#segments, end: this.end }
    this.#writing = this.#buffered
    this.#buffered = { start: saved.end, out: new ByteWriter(Math.min(out.length, scanBytes)) }
    await files.write(segment.name, start - segment.start, out.written())
    this.#writing = undefined
    await files.sync(segment.name)
    return saved
  }

  /** The segment of `position`, and where the bytes end that are stored together with it. */
  #extentOf(position: number): readonly [Segment, number] {
    let index = this.#segments.length - 1
    while (this.#segments[index]!.start > position) index -= 1
    const written = this.#writing?.start ?? this.#buffered.start
    const limit =
      position < written ? written : position < this.#buffered.start ? this.#buffered.start : Infinity
    return [this.#segments[index]!, Math.min(limit, this.#endOf(index))]
  }

  #bytes(segment: Segment, start: number, end: number): Buffer {
    const bytes = Buffer.allocUnsafe(end - start)
    const pending = start >= this.#buffered.start ? this.#buffered : this.#writing
    if (pending !== undefined && start >= pending.start)
      pending.out.bytes.copy(bytes, 0, start - pending.start, end - pending.start)
    else {
      this.reads += 1
      this.#options.files.read(segment.name, start - segment.start, bytes)
    }
    return bytes
  }

  #endOf(index: number): number {
    return this.#segments[index + 1]?.start ?? this.end
  }
}
