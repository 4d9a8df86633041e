import { areDisjoint, fieldNamed, misreadingOf } from './type-changes.ts'
import {
  type Container,
  mayLack,
  type NamedField,
  optionsAt,
  type TypeRef,
  type TypeTable,
} from './value-type.ts'

/**
 * How the type `now` would misread values of the type `earlier`, through a field, an option or a default that `last` lacks.
 * Every other difference was accepted together with `last`, or is a difference between `last` and `now`.
 */
export function revivedProblemOf(earlier: TypeTable, last: TypeTable, now: TypeTable): string | undefined {
  const seen = new Set<string>()

  function ofTypes(
    was: TypeRef | undefined,
    between: readonly (TypeRef | undefined)[],
    next: TypeRef | undefined,
  ): string | undefined {
    const refs = [...new Set(between)].filter((ref) => typeof ref === 'number')
    const id = JSON.stringify([was, next, refs])
    if (typeof was !== 'number' || typeof next !== 'number' || seen.has(id)) return undefined
    seen.add(id)
    for (const stored of containersAt(earlier, was)) {
      const mayRead = (other: Container): boolean => other.kind === stored.kind && !areDisjoint(stored, other)
      const kept = refs.flatMap((ref) => containersAt(last, ref)).filter(mayRead)
      const problems = containersAt(now, next)
        .filter(mayRead)
        .map((reader) => ofContainers(stored, kept, reader))
      if (problems.length > 0 && !problems.includes(undefined)) return problems[0]
    }
    return undefined
  }

  function ofContainers(
    stored: Container,
    kept: readonly Container[],
    reader: Container,
  ): string | undefined {
    for (const field of reader.fields) {
      const problem = ofField(
        stored,
        kept.flatMap((each) => fieldNamed(each, field.name) ?? []),
        field,
      )
      if (problem !== undefined) return `.${field.name}${problem}`
    }
    for (const part of ['key', 'rest'] as const) {
      const problem = ofTypes(
        stored[part],
        kept.map((each) => each[part]),
        reader[part],
      )
      if (problem !== undefined) return `.${part === 'key' ? part : '*'}${problem}`
    }
    return undefined
  }

  function ofField(stored: Container, kept: readonly NamedField[], field: NamedField): string | undefined {
    const before = fieldNamed(stored, field.name)
    const isRequired = !optionsAt(now, field.type).includes('undefined')
    if (before === undefined) {
      if (kept.length > 0) return undefined
      const former = field.formerNames?.find((name) => fieldNamed(stored, name))
      if (former !== undefined) return ` was renamed from ${former}`
      return mayLack(now, field) ? undefined : ' is new, and is required or has a default'
    }
    if (kept.length === 0) return misreadingOf(earlier, before.type, now, field.type)
    const gainsDefault = isRequired && field.hasDefault && !kept.some(({ hasDefault }) => hasDefault)
    if (gainsDefault && optionsAt(earlier, before.type).includes('undefined'))
      return ' was optional, and now has a default'
    return ofTypes(
      before.type,
      kept.map(({ type }) => type),
      field.type,
    )
  }

  return ofTypes(0, [0], 0)
}

function containersAt(table: TypeTable, index: number): Container[] {
  return table[index]!.filter((option) => typeof option !== 'string')
}
