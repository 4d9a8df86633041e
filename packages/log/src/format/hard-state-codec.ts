import { readSafeInteger } from '@quorate/base/internal'
import type { HardState } from '@quorate/base'
import { LogError } from '../errors.ts'
import { crc32c, rangeCrc32c } from './checksum.ts'

const version = 2
const headerBytes = 28
/** What version 1 had: epoch and vote. */
const firstHeaderBytes = 16
const maxNameBytes = 255
const maxUint32 = 0xffff_ffff

/** One bit for each optional field that is present. */
const has = { vote: 1, highWatermark: 2, quorumId: 4 } as const

/**
 * A copy of a hard state that a caller passed, which fits its format.
 *
 * @throws LOG_HARD_STATE_INVALID
 */
export function copyHardState({ epoch, vote, highWatermark, quorumId }: HardState): HardState {
  if (!isUint32(epoch)) throw invalid(`epoch must be an integer from 0 to 2^32-1, not ${epoch}`)
  if (highWatermark !== undefined && !(Number.isSafeInteger(highWatermark) && highWatermark >= 0))
    throw invalid(`highWatermark must be an integer from 0 to 2^53-1, not ${highWatermark}`)
  if (quorumId !== undefined) checkName('quorumId', quorumId)
  const copy: { -readonly [Key in keyof HardState]: HardState[Key] } = { epoch }
  if (highWatermark !== undefined) copy.highWatermark = highWatermark
  if (quorumId !== undefined) copy.quorumId = quorumId
  if (vote === undefined) return copy
  const { id, directoryId } = vote
  if (!isUint32(id)) throw invalid(`vote.id must be an integer from 0 to 2^32-1, not ${id}`)
  checkName('vote.directoryId', directoryId)
  copy.vote = { id, directoryId }
  return copy
}

/** Converts text to UTF-8, and remembers the last result: the ids rarely change, and a conversion calls native code. */
function idEncoder(): (id: string) => Uint8Array {
  let last = { id: '', bytes: new Uint8Array() }
  return (id) => (id === last.id ? last : (last = { id, bytes: new TextEncoder().encode(id) })).bytes
}

const encodeDirectoryId = idEncoder()
const encodeQuorumId = idEncoder()

/** Encodes a checked hard state in the format of docs/formats/log.md. It goes with every write of a quorum's node. */
export function encodeHardState({ epoch, vote, highWatermark, quorumId }: HardState): Uint8Array {
  const directory = encodeDirectoryId(vote?.directoryId ?? '')
  const quorum = encodeQuorumId(quorumId ?? '')
  const bytes = Buffer.allocUnsafe(headerBytes + directory.length + quorum.length)
  bytes[4] = version
  bytes[5] =
    (vote === undefined ? 0 : has.vote) |
    (highWatermark === undefined ? 0 : has.highWatermark) |
    (quorumId === undefined ? 0 : has.quorumId)
  bytes.writeUInt16BE(directory.length, 6)
  bytes.writeUInt32BE(epoch, 8)
  bytes.writeUInt32BE(vote?.id ?? 0, 12)
  bytes.writeUInt32BE(Math.floor((highWatermark ?? 0) / 2 ** 32), 16)
  bytes.writeUInt32BE((highWatermark ?? 0) % 2 ** 32, 20)
  bytes.writeUInt16BE(quorum.length, 24)
  bytes.writeUInt16BE(0, 26)
  bytes.set(directory, headerBytes)
  bytes.set(quorum, headerBytes + directory.length)
  bytes.writeUInt32BE(rangeCrc32c(bytes, 4, bytes.length), 0)
  return bytes
}

/** Decodes a stored hard state, of this version or the one before. @throws LOG_CORRUPT */
export function decodeHardState(stored: Uint8Array): HardState {
  const bytes = Buffer.from(stored.buffer, stored.byteOffset, stored.byteLength)
  if (bytes.length < firstHeaderBytes) throw corrupt('is truncated')
  if (bytes.readUInt32BE(0) !== crc32c(bytes.subarray(4))) throw corrupt('fails its checksum')
  const isFirstVersion = bytes[4] === 1
  if (!isFirstVersion && bytes[4] !== version) throw corrupt(`has the unknown version ${bytes[4]}`)
  const directoryStart = isFirstVersion ? firstHeaderBytes : headerBytes
  const directoryEnd = directoryStart + bytes.readUInt16BE(6)
  const end = directoryEnd + (isFirstVersion ? 0 : bytes.readUInt16BE(24))
  if (bytes.length !== end) throw corrupt('has the wrong length')
  const fields = bytes[5]!
  const directoryId = bytes.toString('utf8', directoryStart, directoryEnd)
  return {
    epoch: bytes.readUInt32BE(8),
    ...((fields & has.vote) > 0 ? { vote: { id: bytes.readUInt32BE(12), directoryId } } : {}),
    ...((fields & has.highWatermark) > 0 ? { highWatermark: readSafeInteger(viewOf(bytes), 16) } : {}),
    ...((fields & has.quorumId) > 0 ? { quorumId: bytes.toString('utf8', directoryEnd) } : {}),
  }
}

function viewOf(bytes: Buffer): DataView {
  return new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength)
}

function checkName(field: string, name: string): void {
  // A UTF-16 code unit takes at most three bytes.
  if (typeof name === 'string' && 3 * name.length <= maxNameBytes) return
  if (Buffer.byteLength(name) > maxNameBytes) throw invalid(`${field} is longer than ${maxNameBytes} bytes`)
}

function isUint32(value: number): boolean {
  return Number.isInteger(value) && value >= 0 && value <= maxUint32
}

function invalid(what: string): LogError {
  return new LogError('LOG_HARD_STATE_INVALID', `hard state: ${what}`)
}

function corrupt(what: string): LogError {
  return new LogError('LOG_CORRUPT', `the stored hard state ${what}`, { record: 'hard state' })
}
