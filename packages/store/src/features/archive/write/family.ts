import type { Lineage } from '../../../state-machine/system/lineage-command.ts'
import { lineageIn, parseExitName } from '../format/names.ts'
import { type ArchiveObjects, ifUnusable } from '../objects.ts'

/** The other lineages in a store's folder. */
export interface Neighbours {
  /** Those that the store comes from, and every other that comes from one of its own. Each comes after its parent. */
  readonly relatives: readonly string[]
  /** The parent of each relative that is not an ancestor. */
  readonly parents: ReadonlyMap<string, string>
  /** The lineages that this store never deletes, each with the error if it cannot read them. */
  readonly strangers: ReadonlyMap<string, Error | undefined>
}

/** Finds out how the lineages in a folder are related. It reads one manifest of each, once. */
export class Family {
  readonly #objects: ArchiveObjects
  readonly #own: Lineage
  #parents = new Map<string, string | undefined>()

  constructor(objects: ArchiveObjects, own: Lineage) {
    this.#objects = objects
    this.#own = own
  }

  async survey(): Promise<Neighbours> {
    const { id, ancestors } = this.#own
    const known = new Map<string, string | undefined>()
    const errors = new Map<string, Error>()
    for (const [lineage, bases] of Map.groupBy(await this.#objects.bases(), (base) => base.lineage)) {
      if (this.#parents.has(lineage)) known.set(lineage, this.#parents.get(lineage))
      for (const { name } of lineage === id || known.has(lineage) ? [] : bases.slice(-3)) {
        const manifest = await this.#objects
          .manifest(name)
          .catch(ifUnusable((err) => errors.set(lineage, err)))
        if (manifest === undefined) continue
        known.set(lineage, manifest.parent)
        errors.delete(lineage)
        break
      }
    }
    this.#parents = known
    const links = new Map(known)
    // Only an exit names the parent of a lineage that was replaced before its first base.
    for await (const name of known.size > 0 ? this.#objects.list('exits/') : []) {
      const child = parseExitName(name)
      if (child !== undefined && !links.has(child)) links.set(child, lineageIn(name))
    }
    const family = new Set([id, ...ancestors])
    const parents = new Map<string, string>()
    for (const member of family)
      for (const [other, parent] of links)
        if (parent === member && !family.has(other)) {
          family.add(other)
          parents.set(other, parent)
        }
    const unrelated = [...known.keys()].filter((other) => !family.has(other))
    return {
      relatives: [...family].filter((member) => member !== id && !errors.has(member)),
      parents,
      strangers: new Map([...unrelated.map((other) => [other, undefined] as const), ...errors]),
    }
  }
}
