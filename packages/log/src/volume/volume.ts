import { assertInvariant } from '@quorate/base/internal'
import type { LogDatabase, Operation } from '../database.ts'
import { LogError } from '../errors.ts'
import { crc32c } from '../format/checksum.ts'
import { encodeRecord } from '../format/envelope.ts'
import { Keys, slot, volumeLog } from '../format/keys.ts'
import type { Scope } from '../format/keys.ts'
import { ByteWriter } from '../format/varint.ts'
import { extentsOf } from '../storage/log-state.ts'
import { KnownEnds } from './known-ends.ts'
import { StoredLog } from './stored-log.ts'
import { encodeEntry, encodeSummary } from './summary-codec.ts'
import type { LogEntry } from './summary-codec.ts'

/** A storage segment is sealed at this size. It must fit into one of LevelDB's memtables with room for a last write. */
const maxSegmentBytes = 32 * 1024 * 1024

/** Counted for each record on top of its value: its key and its place in the memtable. */
export const recordOverheadBytes = 128

/** A segment that has its summary. */
export interface SealedSegment {
  readonly checksum: number
  readonly bytes: number
}

/**
 * The logs that share a key range and a writer: one standalone log, or a set.
 *
 * All of them write to the active storage segment, whose keys sort after those of every earlier segment. LevelDB therefore
 * never has to merge tables. The fields describe what is planned, which is ahead of the disk while a write is in flight.
 */
export class Volume {
  readonly database: LogDatabase
  readonly scope: Scope
  readonly keys: Keys
  readonly knownEnds = new KnownEnds()
  /** In order of id. */
  readonly logs = new Map<string, StoredLog>()
  /** In order of number. */
  readonly sealed = new Map<number, SealedSegment>()
  /** Segments that are no longer needed but whose keys may still be stored, ascending. */
  dropping: readonly number[] = []
  /** The active segment, the bytes written to it, and the logs that changed in it. */
  segment = 0
  segmentBytes = 0
  readonly changed = new Set<StoredLog>()
  /** The number of chunks that were written to each segment. Segments from before the opening are missing. */
  readonly chunkCounts = new Map<number, number>()
  /** The active segment was found at opening. LevelDB has moved it to a table, which new records must not overlap. */
  isRecovered = false
  nextLogId = 1
  /** The sequence number of the next batch. It orders the batches of all logs. */
  sequence = 1
  /** The high-water mark. */
  mark = 0

  constructor(database: LogDatabase, scope: Scope) {
    this.database = database
    this.scope = scope
    this.keys = new Keys(scope)
  }

  /** The active segment must be sealed before the next write. */
  get isFull(): boolean {
    return this.isRecovered || this.segmentBytes >= maxSegmentBytes
  }

  /** An empty log that is not part of the volume yet. */
  newLog(name: string): StoredLog {
    return new StoredLog(this.nextLogId++, name)
  }

  /** Adds a log. It is stored with its first entry or the next summary. @throws LOG_EXISTS */
  add(log: StoredLog): StoredLog {
    if (this.logs.has(log.name)) throw exists(log.name)
    this.logs.set(log.name, log)
    this.changed.add(log)
    return log
  }

  /** Counts a record of `bytes` toward the active segment. */
  count(bytes: number): void {
    this.segmentBytes += bytes + recordOverheadBytes
  }

  /** Counts a chunk of `bytes` toward the active segment. */
  countChunk(bytes: number): void {
    this.count(bytes)
    if (!this.isRecovered) this.chunkCounts.set(this.segment, (this.chunkCounts.get(this.segment) ?? 0) + 1)
  }

  /** Stores a record other than a chunk in the active segment, replacing an earlier one in the same slot. */
  put(log: number, end: number, body: Uint8Array): Operation & { readonly type: 'put' } {
    const envelope = { segment: this.segment, log, run: 0, end, sequence: this.sequence }
    const value = encodeRecord(envelope, body)
    this.count(value.byteLength)
    return { type: 'put', key: this.keys.key(envelope), value }
  }

  /** Stores the planned state of `log`. Needed for every change that cannot be derived from appended chunks. */
  putEntry(log: StoredLog): Operation {
    this.changed.add(log)
    return this.put(log.id, slot.entry, encodeEntry(this.#entryOf(log, false)))
  }

  /** Raises the high-water mark and stores it. */
  putMark(): Operation {
    const writer = new ByteWriter()
    writer.varint((this.mark += 1))
    return this.put(volumeLog, slot.mark, writer.bytes)
  }

  /** Stores the summary of the active segment and begins the next segment. */
  putSummary(): Operation {
    const { segment, mark, nextLogId, dropping, segmentBytes: bytes } = this
    // After a crash, the keys of these segments are deleted without another check.
    assertInvariant(
      dropping.every((each) => each < segment && !this.sealed.has(each)),
      'a summary never lists a segment as both needed and being deleted',
    )
    const entries = [...this.changed].map((log) => this.#entryOf(log, log.checkpointHome === segment))
    const logIds = Array.from(this.logs.values(), ({ id }) => id)
    const [segments, chain] = [[...this.sealed.keys()], chainOf(this.sealed.values())]
    const body = encodeSummary({ mark, nextLogId, bytes, segments, chain, dropping, logIds, entries })
    const operation = this.put(volumeLog, slot.summary, body)
    const checksum = new DataView(operation.value.buffer, operation.value.byteOffset).getUint32(0)
    this.sealed.set(segment, { checksum, bytes: bytes + body.byteLength })
    for (const log of this.changed) log.home = segment
    this.changed.clear()
    this.segment += 1
    this.segmentBytes = 0
    this.isRecovered = false
    return operation
  }

  #entryOf({ id, name, planned }: StoredLog, withCheckpoint: boolean): LogEntry {
    const extents = extentsOf(planned).filter(
      (extent) => extent.segment === this.segment || extent.isTruncated,
    )
    const tail = withCheckpoint ? planned.tail : { ...planned.tail, checkpoint: undefined }
    return { id, name, tail, run: planned.run, extents }
  }
}

/** The checksum over the checksums of the summaries of `segments`. */
export function chainOf(segments: Iterable<SealedSegment>): number {
  const all = [...segments]
  const bytes = Buffer.alloc(4 * all.length)
  for (const [index, { checksum }] of all.entries()) bytes.writeUInt32BE(checksum, 4 * index)
  return all.length === 0 ? 0 : crc32c(bytes)
}

/** The error for a name that is taken. */
export function exists(name: string): LogError {
  return new LogError('LOG_EXISTS', `a log named '${name}' already exists`, { name })
}
