import { errorCode } from '@quorate/base'
import type { Lineage } from '../../state-machine/system/lineage-command.ts'
import { segmentsOf } from '../format/documents.ts'
import { type BaseName, folderOf, parseChunkName, parseSegmentName } from '../format/names.ts'
import { ifDamaged } from '../objects.ts'
import { floorsOf, isBaseExpired, isChunkExpired } from '../planner.ts'
import type { WriterPorts } from './ports.ts'
import type { VerifiedSegments } from './verified-segments.ts'

type Ports = Pick<WriterPorts, 'objects' | 'clock' | 'logger' | 'retainMs'> & {
  readonly verified: VerifiedSegments
}

const parallelDeletions = 8

/** Deletes what no point of the last `retainMs` needs. It can be interrupted anywhere, and several nodes may run it at once. */
export async function expire(lineage: string, ports: Ports): Promise<void> {
  const { objects, clock, retainMs } = ports
  const bases = await objects.bases(lineage)
  const floor = await firstIntact(floorsOf(bases, clock.wallTime() - retainMs), ports)
  if (floor === undefined) return
  // Delete the manifests first, so that an interruption leaves no base without its chunks or segments.
  for (const base of bases) if (isBaseExpired(base, floor)) await objects.delete(base.name)
  async function* chunks(): AsyncGenerator<string, void, undefined> {
    for await (const name of objects.list(folderOf('chunks', lineage))) {
      const chunk = parseChunkName(name)
      if (chunk !== undefined && chunk.offset > floor!.offset) return
      if (chunk !== undefined && isChunkExpired(chunk, floor!)) yield name
    }
  }
  await deleteAll(chunks(), ports)
  const needed = new Set<string>()
  for (const { name } of await objects.bases(lineage))
    for (const segment of segmentsOf(await objects.manifest(name))) needed.add(segment)
  async function* segments(): AsyncGenerator<string, void, undefined> {
    for await (const name of objects.list(folderOf('segments', lineage)))
      if ((parseSegmentName(name)?.begunAtMs ?? Infinity) <= floor!.takenAtMs && !needed.has(name)) yield name
  }
  await deleteAll(segments(), ports)
}

/**
 * Applies retention to the lineages that the store was restored from, and to every other that was restored from one of its own, such as
 * an abandoned attempt. They hold the same people's data. A lineage of an unrelated store stays.
 */
export async function expireRelatives({ id, ancestors }: Lineage, ports: Ports): Promise<void> {
  const family = new Set([id, ...ancestors])
  const parents = await parentsOf(family, ports)
  for (const member of family) for (const [other, parent] of parents) if (parent === member) family.add(other)
  // Expire children before their parents. A lineage is known as a relative only through its parent, so it
  // would stay forever if the parent went first.
  for (const member of [...family].slice(1).toReversed()) {
    const isNeeded = parents.has(member) && [...parents.values()].includes(member)
    if (await expireOther(member, isNeeded, ports)) parents.delete(member)
  }
}

/** Maps each lineage that is not in `known` to its parent. */
async function parentsOf(
  known: ReadonlySet<string>,
  { objects, logger }: Ports,
): Promise<Map<string, string | undefined>> {
  const parents = new Map<string, string | undefined>()
  for (const { lineage, name } of await objects.bases()) {
    if (known.has(lineage) || parents.has(lineage)) continue
    try {
      parents.set(lineage, (await objects.manifest(name)).parent)
    } catch (err) {
      const code = errorCode(err)
      if (code !== 'STORE_ARCHIVE_DAMAGED' && code !== 'STORE_ARCHIVE_UNREADABLE') throw err
      logger.warn(
        { code, err, lineage },
        `retention leaves the base ${name} of another lineage, because it cannot read it`,
      )
    }
  }
  return parents
}

/** Deletes the lineage once nothing in it is recent, unless it `isNeeded`. @returns whether it is gone */
async function expireOther(lineage: string, isNeeded: boolean, given: Ports): Promise<boolean> {
  const { objects, clock } = given
  const head = await objects.head(lineage)
  const bases = await objects.bases(lineage)
  // The store of that lineage may still run, as during a restore drill, so its own retention applies if that is longer.
  const ports = { ...given, retainMs: Math.max(given.retainMs, head?.retainMs ?? 0) }
  const newestMs = bases.reduce(
    (newest, { takenAtMs }) => Math.max(newest, takenAtMs),
    head?.last.timeMs ?? 0,
  )
  if (isNeeded || newestMs > clock.wallTime() - ports.retainMs)
    return expire(lineage, ports).then(() => false)
  // Delete the bases last. After an interruption, only a base shows that the lineage is a relative.
  for (const kind of ['chunks', 'segments', 'busy', 'heads', 'bases'] as const)
    await deleteAll(objects.list(folderOf(kind, lineage)), ports)
  return true
}

/**
 * The first of `bases` that can be read back whole. Without this check, retention could delete the last
 * intact base in favour of a damaged one.
 */
async function firstIntact(
  bases: readonly BaseName[],
  { objects, verified, logger }: Ports,
): Promise<BaseName | undefined> {
  const warn = (err: Error): void => logger.warn({ code: 'STORE_ARCHIVE_DAMAGED', err }, err.message)
  for (const base of bases) {
    const manifest = await objects.manifest(base.name).catch(ifDamaged(warn))
    let isIntact = manifest !== undefined
    for (const name of manifest ? segmentsOf(manifest) : []) isIntact &&= await verified.isIntact(name)
    if (isIntact) return base
  }
  return undefined
}

async function deleteAll(names: AsyncIterable<string>, { objects }: Ports): Promise<void> {
  const some: string[] = []
  const flush = (): Promise<unknown> => Promise.all(some.splice(0).map((name) => objects.delete(name)))
  for await (const name of names) if (some.push(name) === parallelDeletions) await flush()
  await flush()
}
