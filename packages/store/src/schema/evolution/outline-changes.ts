import type { FieldShapes, Outline, PartShape, TableShape } from '../codecs/shape.ts'
import { isFleetTable } from './fleet-tables.ts'
import { changeOf, fieldProblems, isChangedDefault } from './shape-changes.ts'

type Part = Outline[string]

/** Why a definition with the outline `newer` could not read what one with `older` wrote, and what to do about it. */
export function differences(older: Outline, newer: Outline): string[] {
  return Object.entries(older).flatMap(([id, was]) => {
    const now = newer[id]
    if (now === undefined)
      return [`${was.name}: record id ${id} was removed, but the log may still have its records`]
    return partDifferences(was, now).concat(addedUses(was, now, older, newer))
  })
}

/** A part that an existing event begins to write would lack the effects of the events that a snapshot has replaced. */
function addedUses(was: Part, now: Part, older: Outline, newer: Outline): string[] {
  if (was.kind !== 'event' || now.kind !== 'event' || !was.changes) return []
  const used = was.uses ?? Object.keys(older)
  return (now.uses ?? [])
    .filter((id) => !used.includes(id))
    .map(
      (id) =>
        `the changes of ${now.name} now use ${newer[id]?.name}, which would lack the earlier events; use a projection(), or a new event`,
    )
}

/** The events that have `changes` in `newer` and had none. Their earlier records still change nothing. */
export function eventsWithNewChanges(older: Outline, newer: Outline): string[] {
  return Object.entries(newer).flatMap(([id, now]) => {
    const was = older[id]
    return was?.kind === 'event' && now.kind === 'event' && now.changes && !was.changes ? [now.name] : []
  })
}

/** The same for one record id. */
export function partDifferences(was: Part, now: Part): string[] {
  const { name } = now
  if (was.kind === 'value' && now.kind === 'value') {
    const change = changeOf(was.value, now.value)
    return change === undefined ? [] : [`${name} ${change}; ${changeAdvice(now)}`]
  }
  if (was.kind === 'value' || now.kind === 'value' || was.kind !== now.kind)
    return [`${was.name} was of the kind '${was.kind}' and is now a ${now.kind}; use a new record id`]
  if (was.kind === 'table' && now.kind === 'table') return tableDifferences(name, was, now)
  if (was.kind === 'event' && now.kind === 'event' && was.changes && !now.changes)
    return [`${name} no longer has \`changes\`; old records still need them`]
  return fieldProblems(was.fields, now.fields).map(
    ({ field, text }) => `${name}.${field} ${text}; ${changeAdvice(now)}`,
  )
}

/** The remedy for a default that looks constant in each process, and differs between them. */
export const computedDefaultAdvice =
  'if a default depends on the host or the environment, declare it with prefault(), which stores it with each write'

/** The fields, as `part.field`, that have a default in both outlines, but not the same one. */
export function differentDefaults(one: Outline, other: Outline): string[] {
  return Object.entries(one).flatMap(([id, part]) => {
    const counterpart = other[id]
    if (!/^\d/.test(id) || counterpart?.kind !== part.kind) return []
    const versions = (each: Part): readonly FieldShapes[] =>
      each.kind === 'table' ? versionsOf(each) : [latestFields(each)]
    return versions(part)
      .flatMap((fields, version) => fieldProblems(fields, versions(counterpart)[version] ?? fields))
      .flatMap(({ field, text }) => (isChangedDefault(text) ? [`${part.name}.${field}`] : []))
  })
}

/** The fields of a table in each of its versions, oldest first. */
export function versionsOf(table: TableShape): readonly FieldShapes[] {
  return [table.fields, ...(table.migrated ?? [])]
}

/** The fields that a part is written with now. */
export function latestFields(part: PartShape): FieldShapes {
  if (part.kind === 'value') return [['', part.value]]
  return part.kind === 'table' ? (versionsOf(part).at(-1) as FieldShapes) : part.fields
}

/** How many migrations a part has. */
export function latestVersion(part: PartShape): number {
  return part.kind === 'table' ? (part.migrated?.length ?? 0) : 0
}

/** What to do instead of changing the `stored` fields of one version of a part. */
export function changeAdvice(
  part: Part,
  version: number = 0,
  stored: FieldShapes = latestFields(part),
): string {
  if (part.kind === 'value') return 'keep it, and add a value with a new record id'
  if (part.kind !== 'table')
    return `keep the ${part.kind}, and add one with a new record id${part.kind === 'event' ? ' (see upcast)' : ''}`
  return version < latestVersion(part)
    ? `migrations[${version}] must list the fields as they were stored`
    : migrationAdvice(part.name, stored)
}

/** The migration to write for a table that has these fields now. */
export function migrationAdvice(table: string, fields: FieldShapes): string {
  if (isFleetTable('members', table, fields) || isFleetTable('reported', table, fields))
    return 'a fleet has no migrations, so keep the fields of its info as they were, and append new ones that are optional or have a default'
  const names = fields.map(([name]) => name).join(', ')
  return `append migration({ ${names} }, (row) => newRow) to the migrations of ${table}, with the previous schemas of these fields`
}

function tableDifferences(name: string, was: TableShape, now: TableShape): string[] {
  const before = versionsOf(was)
  const after = versionsOf(now)
  const keyOf = ({ key, fields }: TableShape): FieldShapes =>
    fields.slice(0, key).map(([field, , former]) => [field, '', former ?? []])
  if (was.key !== now.key || fieldProblems(keyOf(was), keyOf(now)).length > 0) {
    const [from, to] = [was, now].map((table) =>
      keyOf(table)
        .map(([field]) => field)
        .join(', '),
    )
    return [
      `${name} had the key ${from} and now has ${to}; declare a rename with renamedFrom(), or add a new table`,
    ]
  }
  if (after.length < before.length) {
    const counts = `${before.length - 1} migrations, and this definition has ${after.length - 1}`
    return [`${name} has had ${counts}; a migration cannot be removed or rolled back once it has run`]
  }
  return before.flatMap((fields, version) => {
    const advice = changeAdvice({ ...now, name }, version, fields)
    return fieldProblems(fields, after[version] as FieldShapes).map(
      ({ field, text }) => `${name}.${field} ${text}; ${advice}`,
    )
  })
}

/**
 * Compares a definition with the outline of the stored data. A definition may be a rollback: it may lack parts and trailing
 * fields, which it then carries along, or be narrower, if no stored value needs the wider schema.
 *
 * @param replaces - whether an added part suggests that a missing one was given another id by mistake
 * @returns the problems, and otherwise the outline that covers both
 */
export function reconcile(
  stored: Outline,
  own: Outline,
  replaces: (removed: Part, added: Part) => boolean,
): { readonly problems: string[]; readonly merged: Outline } {
  const merged = { ...stored, ...own }
  const added = Object.entries(own).flatMap(([id, part]) => (stored[id] === undefined ? [part] : []))
  const problems = Object.entries(stored).flatMap(([id, was]) => {
    const now = own[id]
    if (now === undefined)
      return added.some((part) => replaces(was, part)) ? differences({ [id]: was }, own) : []
    const uses = addedUses(was, now, stored, own)
    if (uses.length > 0) return uses
    const forward = partDifferences(was, now)
    if (forward.length === 0 || partDifferences(now, was).length > 0) return forward
    merged[id] = was
    return []
  })
  return { problems, merged }
}
