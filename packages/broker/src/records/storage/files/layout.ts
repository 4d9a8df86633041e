import { createHash } from 'node:crypto'
import type { Offset } from '@quorate/base'

/** The entries of the storage's directory that are not logs. */
export const Entry = {
  lock: 'lock',
  catalogs: ['catalog-0', 'catalog-1'],
  journals: ['journal-0', 'journal-1'],
  witness: 'journal+end',
  /** The database of version 1. In version 2 it is a file, on which earlier releases fail. */
  level: 'leveldb',
  migrating: 'migrating',
  migrated: 'leveldb.migrated',
  levelFiles: ['guard', 'high-water'],
} as const

// The encoding of a name has no plus sign.
const reserved = new Set<string>(
  Object.values(Entry)
    .flat()
    .filter((name) => !name.includes('+')),
)
const longestFileName = 255
/** Bounds the catalog. Version 1 allowed 254 bytes. */
const longestName = 255

/** The directory of a log. @throws TypeError for an invalid name */
export function directoryOf(name: string): string {
  if (typeof name !== 'string' || name.length > longestName)
    throw new TypeError(`the name of a log must be a string of at most ${longestName} characters`)
  const encoded = encodeURIComponent(name.toWellFormed()).replaceAll('*', escaped)
  const directory = reserved.has(name) || name.startsWith('.') ? encoded.replace(/^./, escaped) : encoded
  if (directory !== '' && directory.length <= longestFileName) return directory
  return `${directory.slice(0, 180)}+${createHash('sha256').update(name).digest('hex')}`
}

/** The log that a directory would belong to, unless its name is shortened. */
export function logNameOf(directory: string): string | undefined {
  try {
    const name = decodeURIComponent(directory)
    return directoryOf(name) === directory ? name : undefined
  } catch {
    return undefined
  }
}

function escaped(character: string): string {
  return `%${character.charCodeAt(0).toString(16).toUpperCase()}`
}

/** What names the files of a segment. */
export interface SegmentId {
  readonly baseOffset: Offset
  /** Above 0 after a rewrite, so that the new files can lie beside the old ones. */
  readonly version: number
}

/** The two files of a segment: its batches, and the side file that describes them. */
export const fileKinds = ['log', 'side'] as const
export type FileKind = (typeof fileKinds)[number]

/** `kafka-dump-log` takes the base offset from the text before the first dot. */
export function segmentFileName({ baseOffset, version }: SegmentId, kind: FileKind): string {
  return `${String(baseOffset).padStart(20, '0')}${version > 0 ? `.${version}` : ''}.${kind}`
}

export function segmentIdOf(fileName: string): SegmentId | undefined {
  const match = /^(\d{20})(?:\.([1-9]\d*))?\.(?:log|side)$/.exec(fileName)
  return match === null ? undefined : { baseOffset: Number(match[1]), version: Number(match[2] ?? 0) }
}

/** Orders the names of logs by length, and then by their characters. */
export function compareNames(one: string, other: string): number {
  return one.length - other.length || (one < other ? -1 : 1)
}
