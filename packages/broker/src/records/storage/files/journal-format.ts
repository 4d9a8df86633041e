import { crc32c } from '@node-rs/crc32'
import type { Offset } from '@quorate/base'
import { payloadBytes } from '../batch-list.ts'
import { emptyBatches } from '../gaps.ts'
import {
  decodeTable,
  encodeFrame,
  encodeTable,
  entryBytes,
  frameBody,
  frameHeaderBytes,
  unpack,
  withPayloads,
} from './frames.ts'
import type { Change } from './log-state.ts'

/** A change without its data. */
type Row = readonly [
  kind: Change['kind'],
  id: number,
  argument: Offset | string | null,
  checkpointBytes: number,
  checksum: number,
  baseOffset: Offset,
  table: readonly number[],
]
type Header = readonly [sequence: number, fileBytes: number, rows: readonly Row[]]

/** A change that was read from the journal. */
export interface FoundChange extends Change {
  /** Its data failed the checksum. Empty batches stand for the lost ones, and the checkpoint is missing. */
  readonly isDamaged: boolean
}

/** The changes of one write. */
export interface Group {
  readonly sequence: number
  /** The length that its file had. */
  readonly fileBytes: number
  readonly position: number
  readonly end: number
  readonly changes: readonly FoundChange[]
}

export const markerBytes = 8

/** An upper bound for the marker and the header of a group, without its rows. */
export const groupOverheadBytes = 48

export function dataBytes({ batches, checkpoint }: Change): number {
  return payloadBytes(batches) + (checkpoint?.length ?? 0)
}

/** An upper bound for what a change takes in the journal. */
export function changeBytes(change: Change): number {
  return 48 + 3 * (change.name?.length ?? 0) + 40 * change.batches.length + dataBytes(change)
}

/** Encodes a group. The data is copied into `scratch`, because a synced write of many pieces would take several syncs. */
export function encodeGroup(
  marker: Uint8Array,
  { sequence, fileBytes }: Pick<Group, 'fileBytes' | 'sequence'>,
  changes: readonly Change[],
  scratch: Buffer,
): Uint8Array[] {
  let at = 0
  const rows = changes.map(({ kind, id, name, offset, batches, checkpoint }): Row => {
    const start = at
    for (const { payload } of batches) {
      scratch.set(payload, at)
      at += payload.length
    }
    if (checkpoint !== undefined) scratch.set(checkpoint, at)
    at += checkpoint?.length ?? 0
    const checksum = crc32c(scratch.subarray(start, at))
    const baseOffset = batches[0]?.baseOffset ?? 0
    return [
      kind,
      id,
      name ?? offset ?? null,
      checkpoint?.length ?? -1,
      checksum,
      baseOffset,
      encodeTable(batches, 0),
    ]
  })
  return [marker, encodeFrame([sequence, fileBytes, rows] satisfies Header), scratch.subarray(0, at)]
}

/** The groups of a file from `firstSequence` on. It searches for each marker, so it also finds the groups after a damaged one. */
export function findGroups(bytes: Buffer, marker: Uint8Array, firstSequence: number): Group[] {
  return [...groupsIn(bytes, marker, firstSequence)]
}

/** The same, one at a time. */
export function* groupsIn(bytes: Buffer, marker: Uint8Array, firstSequence: number): Generator<Group> {
  for (let position, at = 0; (position = bytes.indexOf(marker, at)) >= 0;) {
    at = position + marker.length
    const body = frameBody(bytes, at)
    if (body === undefined) continue
    const [sequence, fileBytes, rows] = unpack(body) as Header
    // The rest of a file's earlier use.
    if (sequence < firstSequence) continue
    at += frameHeaderBytes + body.length
    const changes: FoundChange[] = []
    for (const row of rows) {
      const { change, end } = decodeRow(row, bytes, at)
      changes.push(change)
      at = end
    }
    yield { sequence, fileBytes, position, end: at, changes }
  }
}

/** Whether a group begins at `position` whose header is incomplete or damaged. */
export function hasBrokenHeader(bytes: Buffer, marker: Uint8Array, position: number): boolean {
  const at = position + marker.length
  return bytes.subarray(position, at).equals(marker) && frameBody(bytes, at) === undefined
}

/** Joins a row with its data, which starts at `at`. */
function decodeRow(
  row: Row,
  bytes: Buffer,
  at: number,
): { readonly change: FoundChange; readonly end: number } {
  const [kind, id, argument, checkpointBytes, checksum, baseOffset, table] = row
  const entries = decodeTable(table, baseOffset, 0)
  const length = entryBytes(entries)
  const end = at + length + Math.max(0, checkpointBytes)
  const data = bytes.subarray(at, end)
  const isDamaged = end > bytes.length || crc32c(data) !== checksum
  const batches = isDamaged
    ? entries.flatMap((entry) => emptyBatches(entry.baseOffset, entry.baseOffset + entry.count, entry.epoch))
    : withPayloads(entries, data, 0)
  const checkpoint = isDamaged || checkpointBytes < 0 ? undefined : Buffer.from(data.subarray(length))
  const name = typeof argument === 'string' ? argument : undefined
  const offset = typeof argument === 'number' ? argument : undefined
  return { change: { kind, id, name, offset, batches, checkpoint, isDamaged }, end }
}
