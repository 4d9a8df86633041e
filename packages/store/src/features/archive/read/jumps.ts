/*
 * A recovery, a failover or a restore makes the offsets of a store jump, and the store then begins a new lineage, its *heir*. The writes
 * that it had not archived never reach the old lineage, and a fork that it had not noticed is never recorded there. Only `reached` in its
 * exit shows either. A restore then continues only if the caller has named the offset, which may still be the point that it wants.
 */
import type { BatchPoint } from '../../../protocol/ancestry.ts'
import type { Manifest, Point } from '../format/documents.ts'
import { type ArchiveObjects, ifUnusable } from '../objects.ts'
import type { Until } from '../planner.ts'
import { verdictOf } from './descent.ts'
import type { End, StoredLineage } from './lineages.ts'

/** Why a restored point may not have the rows of the store that continues in `heir`. */
export interface JumpWarning {
  readonly heir: string
  readonly reached: number
  readonly message: string
}

interface Jump {
  readonly heir: string
  readonly reached: number
  readonly atMs: number
  /** The name of the heir's first base, whose spans have the batches before the jump. */
  readonly firstBase: string | undefined
  /** The last point of the route up to `reached`. The heir lacks the later ones even without a fork. */
  compared?: BatchPoint
}

/** Compares the route of one restore with the stores that have left its lineage by a jump. */
export class Jumps {
  readonly #base: Manifest
  readonly #jumps: readonly Jump[]

  constructor({ exits }: StoredLineage, all: readonly StoredLineage[], base: Manifest) {
    this.#base = base
    this.#jumps = [...exits].flatMap(([heir, { reached, atMs }]) => {
      const firstBase = all.find(({ id }) => id === heir)?.bases[0]?.name
      return reached === undefined ? [] : [{ heir, reached, atMs, firstBase }]
    })
    this.passed(base.point)
  }

  /** The route has reached a new offset. */
  passed(point: BatchPoint): void {
    for (const jump of this.#jumps) if (point.offset <= jump.reached) jump.compared = point
  }

  /** The warnings for a route that ends at `point`. It reads at most one manifest for each heir. */
  async warnings(
    objects: ArchiveObjects,
    { offset, timeMs }: Pick<Point, 'offset' | 'timeMs'>,
    { until, end }: { readonly until: Until; readonly end: End },
  ): Promise<JumpWarning[]> {
    const warnings: JumpWarning[] = []
    const isByTime = until.offset === undefined
    for (const jump of this.#jumps) {
      const { heir, reached, atMs } = jump
      const mayMeanHeir = offset <= reached || (isByTime && timeMs <= atMs)
      if (mayMeanHeir && (await this.#hasParted(objects, jump))) {
        const message = `the store that continues in the lineage ${heir} lacks writes that this restore has up to offset ${offset}; the restored rows may be those of a copy that has archived to this folder`
        warnings.push({ heir, reached, message })
      } else if (isByTime && offset >= end.offset && offset < reached) {
        const message = `the restore ends at offset ${offset}, but the store had reached offset ${reached} before its offsets jumped; restore the lineage ${heir} to get those writes`
        warnings.push({ heir, reached, message })
      }
    }
    return warnings
  }

  async #hasParted(objects: ArchiveObjects, { firstBase, compared }: Jump): Promise<boolean> {
    if (firstBase === undefined || compared === undefined) return false
    // An unusable manifest is no evidence, and damage to another lineage must not fail this restore.
    const first = await objects.manifest(firstBase).catch(ifUnusable(() => undefined))
    return first !== undefined && verdictOf(first, { base: this.#base, point: compared }) === false
  }
}
