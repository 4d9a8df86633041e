import { isDeepStrictEqual } from 'node:util'
import { isInstance } from '@quorate/base/internal'
import { z } from 'zod'
import { StoreError } from '../../errors.ts'
import type { Outline } from '../../schema/codecs/shape.ts'
import { align, mayDeclare, withEnumsOf } from '../../schema/evolution/declared-shapes.ts'
import { reconcile } from '../../schema/evolution/outline-changes.ts'
import { definitionChanged } from '../../state-machine/migrations/recorded-schema.ts'
import { readJson, writeJson } from './durable-file.ts'

const name = z.string()
const fields = z.array(z.tuple([name, z.unknown()], z.unknown()))
/** The frame of an outline. The shapes of the fields are only compared. */
const outlineSchema = z.record(
  z.string(),
  z.union([
    z.looseObject({ name, kind: z.enum(['table', 'event', 'fold']), fields }),
    z.looseObject({ name, kind: z.literal('value') }),
  ]),
)

/**
 * Rejects a definition that would misread a store's directory, before the log is opened. `file` holds the widest outline that
 * the directory was opened with. Migrations are left out of it: one that has not run can still be corrected or withdrawn.
 *
 * @throws STORE_DEFINITION_CHANGED, STORE_DIRECTORY_INVALID
 */
export async function checkOutline(file: string, outline: Outline): Promise<void> {
  const known = await readOutline(file)
  // The log's recorded schema decides about pipes and enums.
  const aligned = align(
    withEnumsOf(known, outline),
    outline,
    (was, now) => mayDeclare(was, now) || mayDeclare(now, was),
  )
  const { problems, merged } = reconcile(aligned, outline, () => true)
  if (problems.length > 0) throw definitionChanged(problems)
  // A pipe that the stored values refuse must be correctable, so the file keeps the layout from before it.
  const widest = align(merged, known, (now, was) => mayDeclare(was, now))
  const kept = Object.fromEntries(
    Object.entries(widest).map(([id, part]) => {
      const { migrated: _, ...first } = { migrated: undefined, ...part }
      return [id, first]
    }),
  )
  if (!isDeepStrictEqual(known, kept)) await writeJson(file, kept)
}

async function readOutline(file: string): Promise<Outline> {
  try {
    const written = await readJson(file)
    if (written !== undefined) outlineSchema.parse(written)
    return (written ?? {}) as Outline
  } catch (cause) {
    if (!(isInstance(cause, SyntaxError) || cause instanceof z.ZodError)) throw cause
    const message = `${file} is damaged: delete it, and open the store with the definition that it last ran, which writes it again`
    throw new StoreError('STORE_DIRECTORY_INVALID', message, { path: file }, { cause })
  }
}
