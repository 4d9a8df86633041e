import { systemClock } from '@quorate/base'
import { z } from 'zod'
import type { Bucket } from '../../features/archive/bucket.ts'
import { ArchiveObjects, ifDamaged } from '../../features/archive/objects.ts'
import { gapsIn } from '../../features/archive/read/gaps.ts'
import { endOf, lineagesIn, parentOf } from '../../features/archive/read/lineages.ts'
import { archiveAccess } from '../open/archive-options.ts'
import { parseOptions } from '../open/parse-options.ts'

/** Where an archive is. */
export interface ArchiveAccess {
  readonly bucket: Bucket
  /** The `key` with which it was written. */
  readonly key?: Uint8Array
}

/** A state of a store that its archive can restore. */
export interface ArchivePoint {
  readonly offset: number
  /** The time of the last write before it, in milliseconds since 1970. */
  readonly timeMs: number
}

/** What `restoreStore` is to take from an archive. */
export interface ArchiveSource extends ArchiveAccess {
  /**
   * The time or the offset of the last write to restore. The commands of one batch of the log stay together, so the restore can
   * end a little before an offset.
   * @default the latest write in the archive
   */
  readonly until?: Date | number
  /** Required if several stores have written to the bucket, as after a restore. {@link describeArchive} lists them. */
  readonly lineage?: string
  /**
   * Required if an erasure after `until` has removed or masked earlier events. `repeat` erases them again, and drops the stored results
   * of commands. `undo` brings them back. `{ undo }` undoes the erasures with these offsets, which STORE_ARCHIVE_ERASURES lists,
   * and repeats all others. Rows that the erasing commands deleted come back either way.
   */
  readonly erasures?: 'repeat' | 'undo' | { readonly undo: readonly number[] }
  /**
   * Accepts a state whose hash differs from the archived one, as after a correction of an event's `changes`, and warns with
   * STORE_STATE_DIVERGED. The rows are then what this definition computes from the base and the later events.
   * @default false
   */
  readonly acceptOtherHash?: boolean
  /** Milliseconds for which a failed request to the bucket is repeated. @default 90_000 */
  readonly retryMs?: number
  /** Receives the point that the restore has chosen, before the target is touched. */
  readonly onPoint?: (point: ArchivePoint & { readonly lineage: string }) => void
}

/** The objects that one store has written, from its start or its restore. */
export interface ArchiveLineage {
  readonly id: string
  /** The lineage of the store that it was restored or copied from. */
  readonly parent?: string
  /** Oldest first. No point before the first can be restored. */
  readonly bases: readonly ArchivePoint[]
  /** Nothing between `after` and `resumesAt` can be restored. The last gap has no `resumesAt` until a base follows it. */
  readonly gaps: readonly { readonly after: ArchivePoint; readonly resumesAt?: ArchivePoint }[]
  /** The last write that the archive knows of. */
  readonly end: ArchivePoint
}

export const archiveSource = z.strictObject({
  ...archiveAccess,
  until: z
    .union([z.date(), z.int().nonnegative()], { error: 'must be a valid Date or an offset' })
    .optional(),
  lineage: z.string().optional(),
  erasures: z
    .union([z.enum(['repeat', 'undo']), z.strictObject({ undo: z.array(z.int().nonnegative()) })], {
      error: "must be 'repeat', 'undo' or { undo: offsets }",
    })
    .optional(),
  acceptOtherHash: z.boolean().default(false),
  retryMs: z.number().nonnegative().default(90_000),
  onPoint: z.custom<NonNullable<ArchiveSource['onPoint']>>((given) => typeof given === 'function').optional(),
})

/**
 * Lists what an archive holds, by the time of each lineage's first base. It finds the gaps that a store has left, and does not look for damaged or deleted objects.
 * It leaves out the lineages that need another key, unless all do.
 *
 * @throws STORE_ARCHIVE_UNAVAILABLE, STORE_ARCHIVE_UNREADABLE, STORE_ARCHIVE_DAMAGED; TypeError for invalid options
 */
export async function describeArchive(
  archive: ArchiveAccess,
  { signal }: { readonly signal?: AbortSignal } = {},
): Promise<ArchiveLineage[]> {
  const { bucket, key } = parseOptions(z.object(archiveAccess), archive, 'describeArchive')
  const objects = new ArchiveObjects({ bucket, key, clock: systemClock, signal })
  const pointOf = ({ offset, timeMs }: ArchivePoint): ArchivePoint => ({ offset, timeMs })
  const described: ArchiveLineage[] = []
  // A damaged head is ignored here, because the chunks also show where its lineage ends.
  for (const lineage of (await lineagesIn(objects, () => undefined)).lineages) {
    const { id, bases } = lineage
    const parent = await parentOf(objects, lineage).catch(ifDamaged(() => undefined))
    described.push({
      id,
      ...(parent && { parent }),
      bases: bases.map(pointOf),
      gaps: (await gapsIn(objects, lineage)).map(({ after, resumesAt }) =>
        resumesAt ? { after: pointOf(after), resumesAt: pointOf(resumesAt) } : { after: pointOf(after) },
      ),
      end: pointOf(
        (await endOf(objects, lineage).catch(ifDamaged(() => undefined))) ??
          bases.at(-1) ??
          lineage.head!.last,
      ),
    })
  }
  return described.toSorted(
    (one, other) => (one.bases[0] ?? one.end).timeMs - (other.bases[0] ?? other.end).timeMs,
  )
}
