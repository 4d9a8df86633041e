import { StoreError } from '../../../errors.ts'
import { type Exit, exitSchema, type Head } from '../format/documents.ts'
import {
  type BaseName,
  beforeChunksAt,
  type ChunkName,
  folderOf,
  lineageIn,
  parseChunkName,
  parseExitName,
  singleName,
} from '../format/names.ts'
import { type ArchiveObjects, ifUnusable } from '../objects.ts'
import { isBeyond, type Until } from '../planner.ts'

/** What the bucket has of one lineage. */
export interface StoredLineage {
  readonly id: string
  /** Oldest first. */
  readonly bases: readonly BaseName[]
  /** Undefined if it is missing or damaged. */
  readonly head: Head | undefined
  /** By the id of each lineage that has begun from this one. Release 0.6 records none. */
  readonly exits: ReadonlyMap<string, Exit>
  /** The names of chunks to leave out, because they are another log's. */
  readonly hidden?: ReadonlySet<string>
}

/** What the bucket has. */
export interface StoredArchive {
  readonly lineages: readonly StoredLineage[]
  /** The lineages that need another key or a later release, each with its error. */
  readonly unreadable: ReadonlyMap<string, StoreError>
}

/** @param onDamage - is told of each damaged head @throws STORE_ARCHIVE_UNREADABLE if that holds for every lineage */
export async function lineagesIn(
  objects: ArchiveObjects,
  onDamage: (error: StoreError, lineage: string) => void,
): Promise<StoredArchive> {
  const unreadable = new Map<string, StoreError>()
  const note = (id: string): ((error: unknown) => undefined) =>
    ifUnusable((error) =>
      error.code === 'STORE_ARCHIVE_DAMAGED' ? onDamage(error, id) : unreadable.set(id, error),
    )
  // Read the heads before the bases. Otherwise a running store could add a base in between, and its head
  // would name a base that the list lacks.
  const heads = new Map<string, Head | undefined>()
  for await (const name of objects.list('heads/')) {
    const id = lineageIn(name)
    if (name === singleName('heads', id)) heads.set(id, await objects.head(id).catch(note(id)))
  }
  const bases = Map.groupBy(await objects.bases(), ({ lineage }) => lineage)
  for (const [id, own] of bases)
    if (heads.get(id) === undefined && !unreadable.has(id))
      await objects.manifest(own.at(-1)!.name).catch(note(id))
  const exits = await exitsIn(objects)
  const ids = new Set([...bases.keys(), ...[...heads].flatMap(([id, head]) => (head?.base ? [id] : []))])
  const lineages = [...ids]
    .filter((id) => !unreadable.has(id))
    .map((id) => ({ id, bases: bases.get(id) ?? [], head: heads.get(id), exits: exits.get(id) ?? new Map() }))
  if (lineages.length === 0) for (const error of unreadable.values()) throw error
  return { lineages, unreadable }
}

/** The exits of one lineage or of all, by lineage and then by child. Without one that is unusable, the chunks still show its fork. */
export async function exitsIn(
  objects: ArchiveObjects,
  lineage?: string,
): Promise<Map<string, Map<string, Exit>>> {
  const all = new Map<string, Map<string, Exit>>()
  for await (const name of objects.list(lineage === undefined ? 'exits/' : folderOf('exits', lineage))) {
    const child = parseExitName(name)
    const exit = child && (await objects.findJson(name, exitSchema).catch(ifUnusable(() => undefined)))
    if (exit) all.getOrInsertComputed(lineageIn(name), () => new Map()).set(child, exit)
  }
  return all
}

/** @throws STORE_ARCHIVE_GAP (there is none), STORE_ARCHIVE_LINEAGES, STORE_ARCHIVE_UNREADABLE */
export function chooseLineage(
  { lineages: all, unreadable }: StoredArchive,
  until: Until,
  wanted: string | undefined,
): StoredLineage {
  if (wanted !== undefined && unreadable.has(wanted)) throw unreadable.get(wanted)!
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

/**
 * The lineage that `lineage` has begun from, by any of its last bases.
 *
 * @throws STORE_ARCHIVE_DAMAGED if none of those is intact
 */
export async function parentOf(
  objects: ArchiveObjects,
  { bases }: StoredLineage,
): Promise<string | undefined> {
  let damage: StoreError | undefined
  for (const { name } of bases.slice(-3).toReversed()) {
    const manifest = await objects.manifest(name).catch(ifUnusable((error) => (damage ??= error)))
    if (manifest !== undefined) return manifest.parent
  }
  if (damage !== undefined) throw damage
  return undefined
}

/** The chunks that end at `offset` or later, in the order of their ends. */
export async function* chunksFrom(
  objects: ArchiveObjects,
  { id, hidden }: Pick<StoredLineage, 'id' | 'hidden'>,
  offset: number,
): AsyncGenerator<ChunkName, void, undefined> {
  for await (const name of objects.list(folderOf('chunks', id), beforeChunksAt(id, offset))) {
    const chunk = parseChunkName(name)
    if (chunk !== undefined && hidden?.has(name) !== true) yield chunk
  }
}

/** How far a lineage goes, whether or not every object on the way is there. */
export interface End {
  readonly offset: number
  readonly timeMs: number
  readonly erasureOffset: number
}

/** @throws STORE_ARCHIVE_DAMAGED if the newest object is damaged, and the head does not stand in for it */
export async function endOf(objects: ArchiveObjects, lineage: StoredLineage): Promise<End> {
  const { bases, head } = lineage
  let end: End = head?.last ?? { offset: 0, timeMs: 0, erasureOffset: 0 }
  const base = bases.at(-1)
  let chunk: ChunkName | undefined
  for await (chunk of chunksFrom(objects, lineage, Math.max(end.offset, base?.offset ?? 0)));
  if (chunk !== undefined && chunk.offset > end.offset) end = (await objects.chunk(chunk.name)).last
  if (base !== undefined && base.offset > end.offset) end = (await objects.manifest(base.name)).point
  return end
}
