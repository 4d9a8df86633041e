import type { BackupContents } from '../../../node/take-backup.ts'
import type { Manifest } from '../format/documents.ts'
import type { ArchiveObjects } from '../objects.ts'
import { readAhead } from './read-ahead.ts'

/** A base as the contents of a backup. Reading them throws what {@link ArchiveObjects} throws. */
export function contentsOf(
  objects: ArchiveObjects,
  { header, start, records, history }: Manifest,
): BackupContents {
  async function* snapshot(): AsyncGenerator<Uint8Array, void, undefined> {
    yield await objects.segment(start)
    for await (const segment of segmentsIn(objects, records)) yield framed(segment)
    yield framed(new Uint8Array())
  }
  return {
    header,
    snapshot: snapshot(),
    history: history && { ...history, pieces: segmentsIn(objects, history.segments) },
  }
}

export async function* segmentsIn(
  objects: ArchiveObjects,
  names: readonly string[],
): AsyncGenerator<Uint8Array, void, undefined> {
  const start = (name: string): Promise<{ readonly contents: Uint8Array; readonly bytes: number }> =>
    objects.segment(name).then((contents) => ({ contents, bytes: contents.length }))
  for await (const { read } of readAhead(names, start)) yield (await read!).contents
}

function framed(records: Uint8Array): Uint8Array {
  const length = Buffer.alloc(4)
  length.writeUInt32BE(records.length)
  return Buffer.concat([length, records])
}
