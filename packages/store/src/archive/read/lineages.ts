import { StoreError } from '../../errors.ts'
import type { Head } from '../format/documents.ts'
import {
  type BaseName,
  beforeChunksAt,
  type ChunkName,
  folderOf,
  lineageIn,
  parseChunkName,
} from '../format/names.ts'
import { type ArchiveObjects, ifDamaged } from '../objects.ts'
import { isBeyond, type Until } from '../planner.ts'

/** What the bucket has of one lineage. */
export interface StoredLineage {
  readonly id: string
  /** Oldest first. */
  readonly bases: readonly BaseName[]
  /** Undefined if it is missing or damaged. */
  readonly head: Head | undefined
}

/** @param onDamage - is told of each damaged head */
export async function lineagesIn(
  objects: ArchiveObjects,
  onDamage: (error: StoreError) => void,
): Promise<StoredLineage[]> {
  // Read the heads before the bases. Otherwise a running store could add a base in between, and its head
  // would name a base that the list lacks.
  const heads = new Map<string, Head | undefined>()
  for await (const name of objects.list('heads/'))
    heads.set(lineageIn(name), await objects.head(lineageIn(name)).catch(ifDamaged(onDamage)))
  const bases = await objects.bases()
  const ids = new Set([
    ...bases.map(({ lineage }) => lineage),
    ...[...heads].flatMap(([id, head]) => (head?.base ? [id] : [])),
  ])
  return Array.from(ids, (id) => ({
    id,
    bases: bases.filter(({ lineage }) => lineage === id),
    head: heads.get(id),
  }))
}

/** @throws STORE_ARCHIVE_GAP (there is none), STORE_ARCHIVE_LINEAGES */
export function chooseLineage(
  all: readonly StoredLineage[],
  until: Until,
  wanted: string | undefined,
): StoredLineage {
  if (all.length === 0)
    throw new StoreError('STORE_ARCHIVE_GAP', 'the bucket holds no base of an archive; check its address')
  const begun = all.filter(({ bases: [first] }) => first === undefined || !isBeyond(first, until))
  const oldest = all
    .toSorted((one, other) => (one.bases[0]?.timeMs ?? 0) - (other.bases[0]?.timeMs ?? 0))
    .slice(0, 1)
  // A time after the last write of the only lineage that has begun is ambiguous: a restored store may have
  // run then, before its first base.
  const hasEnded = begun.length === 1 && (until.timeMs ?? 0) > (begun[0]!.head?.last.timeMs ?? 0)
  const unnamed = hasEnded ? all : begun.length > 0 ? begun : oldest
  const chosen = wanted === undefined ? unnamed : all.filter(({ id }) => id === wanted)
  if (chosen.length === 1) return chosen[0]!
  const timeOf = (timeMs: number | undefined): string =>
    timeMs === undefined ? 'an unknown time' : new Date(timeMs).toISOString()
  const listed = all.map(
    ({ id, bases, head }) => `${id} (${timeOf(bases[0]?.timeMs)} to ${timeOf(head?.last.timeMs)})`,
  )
  const what =
    wanted === undefined
      ? 'several stores have written to the bucket, as after a restore'
      : 'the bucket has no such lineage'
  throw new StoreError('STORE_ARCHIVE_LINEAGES', `${what}; choose a \`lineage\`: ${listed.join(', ')}`, {
    lineages: all.map(({ id }) => id),
  })
}

/** The lineages that were restored from `lineage`, directly or not. Each comes after its parent. */
export async function descendantsOf(
  objects: ArchiveObjects,
  all: readonly StoredLineage[],
  lineage: StoredLineage,
): Promise<StoredLineage[]> {
  const parents = new Map<StoredLineage, string | undefined>()
  for (const other of all)
    if (other !== lineage && other.bases.length > 0)
      parents.set(other, (await objects.manifest(other.bases.at(-1)!.name)).parent)
  const family = [lineage]
  for (const { id } of family) for (const [other, parent] of parents) if (parent === id) family.push(other)
  return family.slice(1)
}

/** The chunks that end at `offset` or later, in the order of their ends. */
export async function* chunksFrom(
  objects: ArchiveObjects,
  lineage: string,
  offset: number,
): AsyncGenerator<ChunkName, void, undefined> {
  for await (const name of objects.list(folderOf('chunks', lineage), beforeChunksAt(lineage, offset))) {
    const chunk = parseChunkName(name)
    if (chunk !== undefined) yield chunk
  }
}

/** How far a lineage goes, whether or not every object on the way is there. */
export interface End {
  readonly offset: number
  readonly timeMs: number
  readonly erasureOffset: number
}

/** @throws STORE_ARCHIVE_DAMAGED if the newest object is damaged, and the head does not stand in for it */
export async function endOf(objects: ArchiveObjects, { id, bases, head }: StoredLineage): Promise<End> {
  let end: End = head?.last ?? { offset: 0, timeMs: 0, erasureOffset: 0 }
  const base = bases.at(-1)
  let chunk: ChunkName | undefined
  for await (chunk of chunksFrom(objects, id, Math.max(end.offset, base?.offset ?? 0)));
  if (chunk !== undefined && chunk.offset > end.offset) end = (await objects.chunk(chunk.name)).last
  if (base !== undefined && base.offset > end.offset) end = (await objects.manifest(base.name)).point
  return end
}
