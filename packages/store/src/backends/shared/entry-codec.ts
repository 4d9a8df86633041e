import type { Address } from '@quorate/transport'
import { VarintReader, writeBytes, writeVarint } from '../../schema/bytes/varint.ts'
import { ByteWriter } from '../../schema/bytes/byte-writer.ts'

/** The leader, as an entry announces it. */
export interface Leader {
  /** The number of that entry. */
  readonly term: number
  /** 0 if the leader resigned. */
  readonly nodeId: number
  /** Undefined if the leader has no listener. */
  readonly address: Address | undefined
  /**
   * A `stand-in` is impaired, and leads only until a healthy node takes over. An `advancing` leader executes no commands: see
   * `RollbackRepair`.
   */
  readonly role?: (typeof roles)[number]
  /** It has no role, and has replaced another node without a client's command: see `ClientTurn`. */
  readonly isForItself?: boolean
}

/** The decoded content of an entry. */
export interface EntryContent {
  /** The id of the entry before it. */
  readonly previous: number
  /** Absent if the leader is unchanged. */
  readonly leader?: Leader | undefined
  /** Empty in a heartbeat. */
  readonly batches: readonly Uint8Array[]
}

const version = 1
/** By the value of the field `leads`, from 1. */
const roles = [undefined, 'stand-in', 'advancing'] as const
/** The value of `leads` for {@link Leader.isForItself}. */
const leadsForItself = 4

/** A heartbeat has at most this many bytes, and an entry with a batch has more. */
export const maxHeartbeatBytes = 10

/** Maximum framing bytes per batch. */
export const batchOverhead = 8

/** Encodes an entry. docs/formats/store.md describes its bytes. */
export function encodeEntry({ previous, leader, batches }: EntryContent): Uint8Array {
  const bytes = batches.reduce((sum, batch) => sum + batch.length + batchOverhead, 0)
  const out = new ByteWriter(bytes + 64)
  for (const number of [version, previous, leadsOf(leader)]) writeVarint(out, number)
  if (leader !== undefined) {
    writeVarint(out, leader.term)
    writeVarint(out, leader.nodeId)
    writeBytes(out, Buffer.from(leader.address ?? ''))
  }
  for (const batch of batches) writeBytes(out, batch)
  return out.written()
}

/** Decodes an entry; its batches are views of `bytes`. @throws RangeError that says what is wrong */
export function decodeEntry(bytes: Uint8Array): EntryContent {
  const reader = new VarintReader(bytes)
  const written = reader.varint()
  if (written !== version)
    throw new RangeError(`the entry has version ${written}; this release reads version ${version}`)
  const previous = reader.varint()
  const leads = reader.varint()
  const leader = leads === 0 ? undefined : decodeLeader(reader, leads)
  const batches: Uint8Array[] = []
  while (reader.left > 0) batches.push(reader.take(reader.varint()))
  return { previous, leader, batches }
}

function leadsOf(leader: Leader | undefined): number {
  if (leader === undefined) return 0
  return leader.role === undefined && leader.isForItself === true
    ? leadsForItself
    : 1 + roles.indexOf(leader.role)
}

function decodeLeader(reader: VarintReader, leads: number): Leader {
  const role = roles[leads - 1]
  const term = reader.varint()
  const nodeId = reader.varint()
  const address = Buffer.from(reader.take(reader.varint())).toString()
  return {
    term,
    nodeId,
    address: address === '' ? undefined : address,
    ...(role && { role }),
    ...(leads === leadsForItself && { isForItself: true }),
  }
}
