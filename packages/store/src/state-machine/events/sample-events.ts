import type { FieldShapes, Shape } from '../../schema/codecs/shape.ts'

const variants = [0, 1, 2]

/**
 * A few made-up events with these fields, which differ in their optional fields, options and numbers. The values depend on the
 * position of a field only, so a rename or a new field does not change them.
 */
export function sampleEvents(fields: FieldShapes): object[] {
  return variants.map((variant) => objectOf(fields, 'Sample ', variant))
}

function objectOf(fields: FieldShapes, path: string, variant: number): object {
  return Object.fromEntries(
    fields.map(([name, shape], index) => [name, valueOf(shape, `${path}${index}`, variant)]),
  )
}

function valueOf(shape: Shape, path: string, variant: number): unknown {
  const inner = (nested: Shape, step: number = 0): unknown => valueOf(nested, `${path}.${step}`, variant)
  const pick = <T>(options: readonly T[]): T => (options[variant] ?? options[0]) as T
  if (typeof shape === 'string') {
    const number = Number(path.replaceAll(/\D/g, '').slice(0, 5)) + pick([1, 1e9, -1e6])
    const values = {
      string: path,
      number,
      boolean: variant !== 1,
      bigint: BigInt(number),
      date: new Date(number),
    }
    return Reflect.get(values, shape) ?? (shape === 'bytes' ? Buffer.from(path) : {})
  }
  if ('one' in shape) return pick(shape.one)
  if ('optional' in shape) return variant === 2 ? undefined : valueOf(shape.optional, path, variant)
  if ('nullable' in shape) return variant === 2 ? null : valueOf(shape.nullable, path, variant)
  if ('default' in shape) return valueOf(shape.of, path, variant)
  if ('array' in shape) return [inner(shape.array)]
  if ('tuple' in shape) return shape.tuple.map(inner)
  if ('record' in shape) return { [path]: inner(shape.record) }
  return 'union' in shape
    ? valueOf(pick(shape.union), path, variant)
    : objectOf(shape.fields, `${path}.`, variant)
}
