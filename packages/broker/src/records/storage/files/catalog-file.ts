import { LogError } from '@quorate/log'
import { visitAll } from '../../../serial.ts'
import { unpooled } from '../batch-list.ts'
import { type ByteString, toByteString } from './byte-string.ts'
import { byteLengthOf, type Disk, type DiskFile } from './disk.ts'
import { ifMissing } from './disk-errors.ts'
import { encodeFrame, frameBody, frameHeaderBytes, unpack } from './frames.ts'
import type { LogRecord } from './log-state.ts'

/** The version of the whole storage. Version 1 is a log set in LevelDB. */
export const version = 2

/** What the catalog knows of the storage as a whole. */
export interface Summary {
  /** Starts every group of the journal. It is random, so that no record can imitate a group. */
  readonly marker: Uint8Array
  /** The journal is replayed from this sequence number. */
  readonly firstSequence: number
  readonly nextLogId: number
}

export type Frame =
  | readonly ['version', number]
  | readonly ['log', LogRecord]
  | readonly ['checkpoint', id: number, Uint8Array | null]
  | readonly ['deleted', id: number]
  | readonly ['commit', number, Summary]
  | readonly ['closed']

/** An encoded frame. */
export type FrameText = ByteString

/** What a copy has of one log. */
interface ListedLog {
  readonly record: LogRecord
  readonly frameBytes: number
  checkpoint: ByteString | undefined
}

/** One copy of the catalog, up to its last commit. */
export interface Copy {
  readonly commits: number
  readonly summary: Summary
  readonly byteLength: number
  /** The bytes of the last commit, if it was appended. */
  readonly lastCommit: Buffer
  readonly logs: ReadonlyMap<number, ListedLog>
  /** The storage was closed after the last commit, so the journal holds nothing. */
  readonly isClosed: boolean
}

/** Bounds what is encoded in one turn of the event loop. */
const writeBytes = 512 * 1024

export function textOf(frame: Frame): FrameText {
  return encodeFrame(frame).toString('latin1')
}

/** @returns `undefined` if it has no commit. @throws LOG_DAMAGED if a later release wrote it */
export async function parseCopy(path: string, bytes: Buffer): Promise<Copy | undefined> {
  const frames: { readonly frame: Frame; readonly from: number; readonly to: number }[] = []
  let last: Omit<Copy, 'isClosed' | 'logs'> | undefined
  let count = 0
  await visitAll(bodiesIn(bytes), (body) => {
    const frame = unpack(body) as Frame
    const from = frames.at(-1)?.to ?? 0
    const to = from + frameHeaderBytes + body.length
    frames.push({ frame, from, to })
    if (frame[0] === 'version' && frame[1] !== version)
      throw new LogError(
        'LOG_DAMAGED',
        `${path} has version ${frame[1]}, but this release reads up to version ${version}`,
        { path },
      )
    if (frame[0] !== 'commit') return
    const lastCommit = bytes.subarray(last?.byteLength ?? to, to)
    last = { commits: frame[1], summary: frame[2], byteLength: to, lastCommit }
    count = frames.length
  })
  if (last === undefined) return undefined
  const logs = new Map<number, ListedLog>()
  await visitAll(frames.slice(0, count), ({ frame, from, to }) => {
    if (frame[0] === 'log') {
      const [, record] = frame
      logs.set(record.id, { record, frameBytes: to - from, checkpoint: logs.get(record.id)?.checkpoint })
    } else if (frame[0] === 'checkpoint') logs.get(frame[1])!.checkpoint = toByteString(frame[2] ?? undefined)
    else if (frame[0] === 'deleted') logs.delete(frame[1])
  })
  // A view would keep the whole file in memory.
  const summary = { ...last.summary, marker: unpooled(last.summary.marker) }
  return { ...last, summary, logs, isClosed: frames[count]?.frame[0] === 'closed' }
}

function* bodiesIn(bytes: Buffer): Generator<Buffer> {
  for (let body, at = 0; (body = frameBody(bytes, at)) !== undefined; at += frameHeaderBytes + body.length)
    yield body
}

/** Removes the mark of a clean close, without needing space. The last commit is written again, because its sync may have failed. */
export async function reopen(disk: Disk, path: string, { byteLength, lastCommit }: Copy): Promise<void> {
  await using file = await disk.open(path, 'existing')
  if (lastCommit.length > 0) await file.write(byteLength - lastCommit.length, [lastCommit])
  await file.truncate(byteLength)
  await file.sync()
}

/** Appends to each copy durably. @returns their new length; `undefined` if a file has been removed */
export async function appendTo(
  disk: Disk,
  paths: readonly string[],
  position: number,
  frames: readonly (Frame | FrameText)[],
): Promise<number | undefined> {
  let end = position
  for (const path of paths) {
    await using file = await disk.open(path, 'existing').catch(ifMissing)
    if (file === undefined) return undefined
    end = await writePieces(file, position, piecesOf(frames))
  }
  return end
}

/** Replaces one copy after the other, without syncing their directory. It reads `frames` once. @returns their length */
export async function replace(
  disk: Disk,
  paths: readonly string[],
  frames: Iterable<Frame>,
): Promise<number> {
  const encoded: Buffer[] = []
  function* encode(): Generator<Buffer> {
    for (const piece of piecesOf(frames)) {
      encoded.push(piece)
      yield piece
    }
  }
  const write = async (path: string): Promise<void> => {
    await using file = await disk.open(path, 'empty')
    await writePieces(file, 0, encoded.length > 0 ? encoded : encode())
  }
  for (const path of paths) {
    const aside = `${path}+new`
    await write(aside)
    await disk.rename(aside, path)
  }
  return byteLengthOf(encoded)
}

function* piecesOf(frames: Iterable<Frame | FrameText>): Generator<Buffer> {
  let text = ''
  for (const frame of frames) {
    if (text.length >= writeBytes) {
      yield Buffer.from(text, 'latin1')
      text = ''
    }
    text += typeof frame === 'string' ? frame : textOf(frame)
  }
  yield Buffer.from(text, 'latin1')
}

async function writePieces(file: DiskFile, position: number, pieces: Iterable<Buffer>): Promise<number> {
  for (const piece of pieces) {
    await file.write(position, [piece])
    position += piece.length
  }
  await file.sync()
  return position
}
