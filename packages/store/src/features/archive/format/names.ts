/* The names of an archive's objects. docs/formats/archive.md describes them. */

/** What the name of a base says. */
export interface BaseName {
  readonly name: string
  readonly lineage: string
  readonly offset: number
  /** The position of its last batch in the log, or 0 if its writer did not know it. */
  readonly position: number
  readonly run: number
  /** The time of its last batch, and the writer's time when it took the image. */
  readonly timeMs: number
  readonly takenAtMs: number
}

/** What the name of a chunk says. */
export interface ChunkName {
  readonly name: string
  /** The offset after its last batch, and the position of that batch. */
  readonly offset: number
  readonly position: number
  readonly run: number
  /** The offset before its first batch. */
  readonly fromOffset: number
  /** The id of its last batch, so that two logs never write one name. In layout 1, the id of the batch before its first. */
  readonly batchId: number
}

/** The kinds of objects, each of which has a folder. */
export type Kind = 'bases' | 'busy' | 'chunks' | 'claims' | 'exits' | 'heads' | 'segments'

/** The folder of a lineage's objects of one kind. */
export function folderOf(kind: Kind, lineage: string): string {
  return `${kind}/${lineage}/`
}

/** The name of the only object of its kind in a lineage. */
export function singleName(kind: 'busy' | 'heads', lineage: string): string {
  return `${folderOf(kind, lineage)}latest`
}

/** Stores with the same retention share one claim. */
export function claimName(lineage: string, retainMs: number): string {
  return folderOf('claims', lineage) + joined(retainMs)
}

export function doubtName(lineage: string, retainMs: number): string {
  return `${claimName(lineage, retainMs)}-doubt`
}

export function exitName(lineage: string, child: string): string {
  return folderOf('exits', lineage) + child
}

/** Whether an archive can have an object of this name. A bucket may also list others, such as the markers of folders. */
export function isObjectName(name: string): boolean {
  return /^[a-z]+\/[0-9a-f]{12}\/[a-z0-9-]+$/.test(name)
}

export function lineageIn(name: string): string {
  return name.split('/')[1] ?? ''
}

export function baseName(base: Omit<BaseName, 'name'>): BaseName {
  const { lineage, offset, position, run, timeMs, takenAtMs } = base
  return { ...base, name: folderOf('bases', lineage) + joined(offset, position, run, timeMs, takenAtMs) }
}

export function chunkName(lineage: string, chunk: Omit<ChunkName, 'name'>): string {
  const { offset, position, run, fromOffset, batchId } = chunk
  return folderOf('chunks', lineage) + joined(offset, position, run, fromOffset, batchId)
}

/** Every chunk that ends at `offset` or later has a name above this. */
export function beforeChunksAt(lineage: string, offset: number): string {
  return folderOf('chunks', lineage) + joined(offset)
}

/**
 * The name includes the time at which the base began. If a later base could write the same name, a late
 * deletion might remove a segment that is needed again.
 */
export function segmentName(lineage: string, begunAtMs: number, digest: string): string {
  return `${folderOf('segments', lineage)}${joined(begunAtMs)}-${digest}`
}

/** The parsers return undefined for a name that no archive has. */
export function parseBaseName(name: string): BaseName | undefined {
  const [offset, position = 0, run = 0, timeMs = 0, takenAtMs = 0] = fiveNumbersIn(name)
  return offset === undefined
    ? undefined
    : { name, lineage: lineageIn(name), offset, position, run, timeMs, takenAtMs }
}

export function parseChunkName(name: string): ChunkName | undefined {
  const [offset, position = 0, run = 0, fromOffset = 0, batchId = 0] = fiveNumbersIn(name)
  return offset === undefined ? undefined : { name, offset, position, run, fromOffset, batchId }
}

/** @returns the lineage that has begun */
export function parseExitName(name: string): string | undefined {
  return /^exits\/.*\/([0-9a-f]{12})$/.exec(name)?.[1]
}

export function parseSegmentName(
  name: string,
): { readonly begunAtMs: number; readonly digest: string } | undefined {
  const [, begunAtMs, digest] = /\/(\d{16})-([0-9a-f]{64})$/.exec(name) ?? []
  return digest === undefined ? undefined : { begunAtMs: Number(begunAtMs), digest }
}

/** Sixteen digits hold any safe integer, and make the names sort as the numbers do. */
function joined(...numbers: number[]): string {
  return numbers.map((number) => String(Math.floor(number)).padStart(16, '0')).join('-')
}

function fiveNumbersIn(name: string): number[] {
  return /\/(\d{16}(?:-\d{16}){4})$/.exec(name)?.[1]?.split('-').map(Number) ?? []
}
