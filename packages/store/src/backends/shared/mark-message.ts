import { messageType } from '../../protocol/messages/message-type.ts'
import { ByteWriter } from '../../schema/bytes/byte-writer.ts'
import { VarintReader, writeVarint } from '../../schema/bytes/varint.ts'
import type { EntryName } from './shared-log.ts'

/** It shares its type with the question for the leader, which has the other versions. */
const version = 3

/** By their byte. */
const verdicts = ['unknown', 'present', 'absent'] as const

/** Whether the leader's log has a mark. */
export type MarkVerdict = (typeof verdicts)[number]

/** Asks the leader whether its log has `mark`. Without one, it asks the leader to pause, so that a mark can be appended. */
export function encodeMarkQuestion(mark?: EntryName): Uint8Array {
  const out = new ByteWriter(32)
  out.bytes.set([messageType.leader, version])
  out.length = 2
  if (mark !== undefined) for (const number of [mark.number, mark.id]) writeVarint(out, number)
  return out.written()
}

export function isMarkQuestion(message: Uint8Array): boolean {
  return message[0] === messageType.leader && message[1] === version
}

/** @returns the mark, if the question has one @throws RangeError */
export function decodeMarkQuestion(question: Uint8Array): EntryName | undefined {
  const reader = new VarintReader(question, 2)
  return reader.left === 0 ? undefined : { number: reader.varint(), id: reader.varint() }
}

export function encodeMarkVerdict(verdict: MarkVerdict): Uint8Array {
  return Uint8Array.of(version, verdicts.indexOf(verdict))
}

/** @throws RangeError */
export function decodeMarkVerdict([written, verdict = 0]: Uint8Array): MarkVerdict {
  if (written !== version)
    throw new RangeError(`a verdict of version ${written}; this release reads ${version}`)
  return verdicts[verdict] ?? 'unknown'
}
