import { assertInvariant } from '@quorate/base/internal'
import type { Exit } from '../format/documents.ts'
import { type BaseName, exitName, folderOf, parseChunkName, parseSegmentName } from '../format/names.ts'
import { ifDamaged } from '../objects.ts'
import { floorsOf, isBaseExpired, isChunkExpired } from '../planner.ts'
import { exitsIn } from '../read/lineages.ts'
import { type Demands, demandsOn, longestRetention } from './claims.ts'
import type { Neighbours } from './family.ts'
import type { WriterPorts } from './ports.ts'
import type { VerifiedSegments } from './verified-segments.ts'

type Ports = Pick<WriterPorts, 'objects' | 'clock' | 'logger' | 'retainMs'> & {
  readonly verified: VerifiedSegments
}

const parallelDeletions = 8

/** Applies retention to the store's own lineage. A copy that shares it may retain for longer. */
export async function expireOwn(lineage: string, ports: Ports): Promise<void> {
  const demands = await demandsOn(lineage, ports)
  const nowMs = ports.clock.wallTime()
  await expire(lineage, nowMs - Math.max(ports.retainMs, longestRetention(demands, nowMs)), demands, ports)
}

/** Deletes what no point after `cutoffMs` needs. It can be interrupted anywhere, and several nodes may run it at once. */
async function expire(lineage: string, cutoffMs: number, { exits }: Demands, ports: Ports): Promise<void> {
  const { objects } = ports
  const bases = await objects.bases(lineage)
  // The base of a log that has left cannot replace those of the log that has stayed.
  const hidden = new Set([...exits.values()].flatMap(({ fork }) => fork?.objects ?? []))
  const floors = floorsOf(bases, cutoffMs).filter(({ name }) => !hidden.has(name))
  const floor = await firstIntact(floors, ports)
  if (floor === undefined) return
  assertInvariant(
    floor.lineage === lineage && !isBaseExpired(floor, floor),
    'retention keeps a base of the lineage',
  )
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
    for (const segment of await ports.verified.names(name)) needed.add(segment)
  async function* segments(): AsyncGenerator<string, void, undefined> {
    for await (const name of objects.list(folderOf('segments', lineage)))
      if ((parseSegmentName(name)?.begunAtMs ?? Infinity) <= floor!.takenAtMs && !needed.has(name)) yield name
  }
  await deleteAll(segments(), ports)
}

/**
 * Applies retention to the store's relatives, such as the lineage that it was restored from or an abandoned attempt. They hold the same
 * people's data.
 */
export async function expireRelatives({ relatives, parents }: Neighbours, ports: Ports): Promise<void> {
  const { objects, clock } = ports
  const all = new Map<string, Demands>()
  for (const member of relatives) all.set(member, await demandsOn(member, ports))
  // This store's clock may be ahead, as in a test of a future date, so the clocks of the running relatives limit it.
  const running = [...all.values()].flatMap((demands) => demands.running)
  const nowMs = Math.min(clock.wallTime(), ...running.map(({ atMs }) => atMs))
  const left = new Map(parents)
  // Expire children before their parents. A lineage is known as a relative only through its parent, so it
  // would stay forever if the parent went first.
  for (const [member, demands] of [...all].toReversed()) {
    const parent = left.get(member)
    const isNeeded = parent !== undefined && [...left.values()].includes(member)
    const exit = parent === undefined ? undefined : (await exitsIn(objects, parent)).get(parent)?.get(member)
    if (!(await expireOther(member, { nowMs, demands, isNeeded, exit }, ports)) || parent === undefined)
      continue
    await objects.delete(exitName(parent, member))
    left.delete(member)
  }
}

/** What decides whether a relative has expired. */
interface Relative {
  readonly nowMs: number
  readonly demands: Demands
  /** A lineage that has begun from it still exists. */
  readonly isNeeded: boolean
  /** The exit with which it began. It counts as a use, because a new lineage has no other object yet. */
  readonly exit: Exit | undefined
}

/** Deletes the lineage once no store has used it for its retention. @returns whether it is gone */
async function expireOther(
  lineage: string,
  { nowMs, demands, isNeeded, exit }: Relative,
  ports: Ports,
): Promise<boolean> {
  const { objects } = ports
  const head = await objects.head(lineage)
  const bases = await objects.bases(lineage)
  // The store of that lineage may still run, as during a restore drill, so its own retention applies if that is longer.
  const retainMs = Math.max(ports.retainMs, (head ?? exit)?.retainMs ?? 0, longestRetention(demands, nowMs))
  const newestMs = bases.reduce(
    (newest, { takenAtMs }) => Math.max(newest, takenAtMs),
    Math.max(head?.last.timeMs ?? 0, demands.usedAtMs, exit?.atMs ?? 0),
  )
  if (isNeeded || newestMs > nowMs - retainMs)
    return expire(lineage, nowMs - retainMs, demands, ports).then(() => false)
  // Delete the bases last. After an interruption, only a base shows that the lineage is a relative.
  for (const kind of ['chunks', 'segments', 'busy', 'claims', 'exits', 'heads', 'bases'] as const)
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
  for (const base of bases) {
    let damage: Error | undefined
    const note = (error: Error): void => void (damage = error)
    const names = await verified.readNames(base.name).catch(ifDamaged(note))
    let isIntact = names !== undefined
    for (const name of names ?? []) isIntact &&= await verified.isIntact(name, note)
    if (isIntact) return base
    // Another store's retention may have deleted the base meanwhile. It deletes the manifest first.
    if ((await objects.bases(base.lineage)).some(({ name }) => name === base.name))
      logger.warn({ code: 'STORE_ARCHIVE_DAMAGED', err: damage }, damage!.message)
  }
  return undefined
}

async function deleteAll(names: AsyncIterable<string>, { objects }: Ports): Promise<void> {
  const some: string[] = []
  const flush = (): Promise<unknown> => Promise.all(some.splice(0).map((name) => objects.delete(name)))
  for await (const name of names) if (some.push(name) === parallelDeletions) await flush()
  await flush()
}
