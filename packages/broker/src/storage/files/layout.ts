import type { Offset } from '@quorate/base'

/** The entries of the storage's directory that are not logs. */
export const Entry = {
  lock: 'lock',
  catalogs: ['catalog-0', 'catalog-1'],
  journals: ['journal-0', 'journal-1'],
  /** The database of version 1. In version 2 it is a file, on which earlier releases fail. */
  level: 'leveldb',
  migrating: 'migrating',
  migrated: 'leveldb.migrated',
  levelFiles: ['guard', 'high-water'],
} as const

const reserved = new Set<string>(Object.values(Entry).flat())
const longestFileName = 255

/** The directory of a log. @throws TypeError if no directory can have that name */
export function directoryOf(name: string): string {
  if (typeof name !== 'string' || name === '' || !name.isWellFormed())
    throw new TypeError('the name of a log must be a well-formed string that is not empty')
  const encoded = encodeURIComponent(name).replaceAll('*', escaped)
  const directory = reserved.has(name) || name.startsWith('.') ? encoded.replace(/^./, escaped) : encoded
  if (directory.length > longestFileName) throw new TypeError(`the name of a log is too long: ${name}`)
  return directory
}

/** The log that a directory would belong to. */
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
