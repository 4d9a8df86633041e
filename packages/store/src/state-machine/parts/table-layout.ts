import type { FieldsCodec } from '../../schema/codecs/fields.ts'
import type { Shape } from '../../schema/codecs/shape.ts'
import { inside, ValueError } from '../../schema/codecs/value-error.ts'
import type { AnyTable, FieldNames } from '../../schema/definition/parts.ts'
import { indexKeyOf, type Layout } from '../image/row-indexes.ts'

/** Checks the key and the indexes of a table against its fields. @throws ValueError */
export function layoutOf(name: string, table: AnyTable, fields: FieldsCodec): Layout {
  const [unknown] = table.unknownOptions ?? []
  if (unknown !== undefined)
    throw new ValueError(
      `a table has no option '${unknown}'; its options are key, index, unique, covering, migrations, rows, storage and writes`,
    )
  if (table.rows !== undefined && typeof table.rows !== 'object')
    throw new ValueError("`rows` must be a container; for a table on disk, write `storage: 'disk'`")
  const shapes = new Map(fields.fields.map((field) => [field.name, field.codec.shape]))
  const key = listOf(table.key)
  const unique = (table.unique ?? []).map(listOf)
  const indexes = [
    ...new Map([...table.index.map(listOf), ...unique].map((index) => [String(index), index])).values(),
  ]
  for (const field of key) {
    const shape = shapes.get(field) as Shape
    if (!isOrdered(shape) || coreOf(shape) === 'date')
      throw inside(field, new ValueError('a key field must be a string or a number'))
  }
  for (const field of indexes.flat()) {
    const shape = shapes.get(field)
    if (shape === undefined) throw inside(field, new ValueError('an index names it, but it is not a field'))
    if (isOrdered(shape)) continue
    const problem = 'only strings, numbers, bigints, booleans and dates can be indexed'
    if (unique.flat().includes(field)) throw inside(field, new ValueError(problem))
    process.emitWarning(`${name}.${field}: ${problem}; the index orders these rows by key`, {
      code: 'STORE_DEFINITION_INVALID',
    })
  }
  if (!Array.isArray(table.covering ?? [])) throw new ValueError('`covering` must be a list of indexes')
  const covered = new Set(table.covering?.map(String))
  const covering = indexes.flatMap((index, order) => (covered.delete(String(index)) ? [order] : []))
  if (covered.size > 0)
    throw new ValueError(
      `\`covering\` names ${[...covered][0]}, which is in neither \`index\` nor \`unique\``,
    )
  if (table.rows !== undefined && (unique.length > 0 || table.migrations?.length))
    throw new ValueError('a table with custom `rows` cannot have `unique` or `migrations`')
  if (![undefined, 'memory', 'disk'].includes(table.storage))
    throw new ValueError("`storage` must be 'memory' or 'disk'")
  if (table.rows !== undefined && table.storage === 'disk')
    throw new ValueError("a table with custom `rows` cannot have `storage: 'disk'`")
  return {
    key: table.key,
    indexes,
    indexKeys: indexes.map((index) => indexKeyOf(key, index)),
    unique,
    covering,
  }
}

function listOf(names: FieldNames): readonly string[] {
  return typeof names === 'string' ? [names] : names
}

function coreOf(shape: Shape): Shape {
  if (typeof shape === 'string') return shape
  if ('optional' in shape) return coreOf(shape.optional)
  if ('nullable' in shape) return coreOf(shape.nullable)
  return 'default' in shape ? coreOf(shape.of) : shape
}

/** False if the values certainly have no order. The output of a transform is unknown. */
function isOrdered(shape: Shape): boolean {
  const core = coreOf(shape)
  if (typeof core === 'string') return !['bytes', 'packed set', 'packed map', 'packed object'].includes(core)
  return 'one' in core || ('union' in core && core.union.every(isOrdered))
}
