import type { Logger } from '@quorate/base'
import type { Migration } from '../../schema/definition/migration.ts'
import type { Definition } from '../../schema/definition/parts.ts'
import type { Fields } from '../../schema/definition/fields.ts'
import type { ScopePlan, Slot } from '../../schema/definition/plan.ts'
import { writesOutput } from '../../schema/definition/writes.ts'
import { hasConversions } from '../../schema/zod/conversions.ts'
import type { Schema } from '../../schema/zod/walk.ts'

const exact = new WeakMap<ScopePlan, WeakMap<Definition, boolean>>()

/**
 * Whether a command is free of the inference: it uses a part with `writes: 'output'`, and none whose writes are inferred. Without
 * the first condition, a released command that passes its parsed input to another would have it transformed twice.
 */
export function isExact(scope: ScopePlan, uses: Definition): boolean {
  let known = exact.get(scope)
  if (known === undefined) exact.set(scope, (known = new WeakMap()))
  let found = known.get(uses)
  if (found === undefined) {
    const slots = writableSlots(scope, uses)
    found =
      slots.some(({ part }) => writesOutput(part)) && slots.every((slot) => inferredFields(slot).length === 0)
    known.set(uses, found)
  }
  return found
}

/** Warns about the stored fields and migrations whose transforms are inferred, if there are any. */
export function warnOfInference(slots: readonly Slot[], logger: Pick<Logger, 'warn'>): void {
  // The earlier versions of an event are only read.
  const names = slots.flatMap((slot) =>
    'readAs' in slot.part ? [] : [...inferredFields(slot), ...inferredMigrations(slot)],
  )
  if (names.length === 0) return
  logger.warn(
    { code: 'STORE_CONVERSION_INFERRED', names },
    `the store guesses whether to run the transforms of ${names.join(', ')}, which can store a wrong value; give each ` +
      `the option writes: 'output', and wrap in asInput() what is not converted yet (see UPGRADING.md)`,
  )
}

function writableSlots(scope: ScopePlan, uses: Definition): Slot[] {
  return Object.values(uses).flatMap((part) => {
    const inner = scope.scopes.get(part)
    return inner === undefined ? (scope.slots.get(part) ?? []) : writableSlots(inner, inner.definition)
  })
}

function inferredFields({ part, name }: Slot): string[] {
  if (writesOutput(part)) return []
  if (part.kind === 'value') return hasConversions(part.schema as Schema) ? [name] : []
  return convertingNames(part.fields as Fields).map((field) => `${name}.${field}`)
}

function inferredMigrations({ part, name }: Slot): string[] {
  const migrations: readonly Migration[] = part.kind === 'table' ? (part.migrations ?? []) : []
  return migrations.flatMap((migration, i) => {
    const next = migrations[i + 1] ?? (part as { readonly fields: Fields })
    const written = migration.down === undefined ? [next] : [next, migration]
    const converts = written.some(({ fields }) => convertingNames(fields).length > 0)
    return converts && !writesOutput(migration) ? [`${name}.migrations[${i}]`] : []
  })
}

function convertingNames(fields: Fields): string[] {
  return Object.keys(fields).filter((name) => hasConversions(fields[name] as Schema))
}
