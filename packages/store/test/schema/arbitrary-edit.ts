import { z } from 'zod'
import { asInput } from '../../src/index.ts'
import type { Any } from '../../src/schema/definition/any.ts'

/** Conversions that are not idempotent, each with inputs that can equal its outputs where the types allow. */
const leaves = {
  cents: { schema: z.number().transform((n) => n * 100), inputs: [1, 2, 3, 100, 200] },
  hashed: { schema: z.string().transform((text) => `hash(${text})`), inputs: ['a', 'b', 'hash(a)'] },
  escaped: {
    schema: z.string().overwrite((text) => text.replaceAll('&', '&amp;')),
    inputs: ['&', 'x&', '&amp;'],
  },
  date: { schema: z.iso.date().transform((text) => new Date(text)), inputs: ['2030-01-01', '2031-01-01'] },
  doubled: { schema: z.array(z.int()).transform((all) => [...all, ...all]), inputs: [[7], [8, 9]] },
  shifted: { schema: z.preprocess((n) => Number(n) + 1000, z.int()), inputs: [11, 12, 1011] },
} as const
type Leaf = keyof typeof leaves

/** The input of the edit: values that it gets unconverted, and values that it gets parsed. */
export const inputFields = {
  raw: z.array(z.unknown()),
  ...Object.fromEntries(Object.entries(leaves).map(([name, { schema }]) => [name, z.array(schema)])),
}

/** A generated schema. */
export type Kind =
  | { readonly type: 'leaf'; readonly leaf: Leaf }
  | { readonly type: 'plain' }
  | { readonly type: 'object' | 'tagged'; readonly a: Kind; readonly b: Kind }
  | { readonly type: 'array' | 'record' | 'map' | 'optional'; readonly of: Kind }

/** How a command computes a value from the stored one and its input, and what must then be stored. */
export interface Edit {
  readonly build: (stored: Any, input: Any) => unknown
  readonly expected: unknown
}

/** Generates one schema, a stored value and an edit. `random` returns numbers in [0, 1). */
export class EditGenerator {
  readonly input: Record<string, unknown[]> = Object.fromEntries(
    Object.keys(inputFields).map((name) => [name, []]),
  )
  readonly #random: () => number

  constructor(random: () => number) {
    this.#random = random
  }

  pick<T>(items: readonly T[]): T {
    return items[Math.floor(this.#random() * items.length)] as T
  }

  kind(depth = 0): Kind {
    const nested = ['object', 'object', 'tagged', 'array', 'array', 'record', 'map', 'optional'] as const
    const type = this.pick(
      depth >= 3 ? (['leaf', 'leaf', 'plain'] as const) : (['leaf', 'leaf', ...nested] as const),
    )
    if (type === 'leaf') return { type, leaf: this.pick(Object.keys(leaves) as Leaf[]) }
    if (type === 'plain') return { type }
    if (type === 'object' || type === 'tagged')
      return { type, a: this.kind(depth + 1), b: this.kind(depth + 1) }
    return { type, of: this.kind(depth + 1) }
  }

  /** A stored value. */
  stored(kind: Kind): unknown {
    return this.#fresh(kind, (leaf) => {
      const expected = leaves[leaf].schema.parse(this.pick<unknown>(leaves[leaf].inputs))
      return { build: () => expected, expected }
    }).expected
  }

  edit(kind: Kind, stored: Any): Edit {
    const choice = this.#random()
    if (choice < 0.15) return { build: (value) => value, expected: stored }
    if (choice < 0.25) return this.#newValue(kind)
    switch (kind.type) {
      case 'leaf':
        if (kind.leaf !== 'cents' || choice < 0.85) return this.#newValue(kind)
        return { build: (value) => value + 7, expected: stored + 7 }
      case 'plain':
        return this.#newValue(kind)
      case 'optional':
        return this.edit(kind.of, stored)
      case 'object':
      case 'tagged': {
        const [name, other] = this.pick([
          ['a', 'b'],
          ['b', 'a'],
        ] as const)
        const { build, expected } = this.edit(kind[name], stored[name])
        const tag = kind.type === 'tagged' ? { tag: 'pair' } : {}
        const rest =
          choice < 0.75 ? (value: Any) => ({ ...value }) : (value: Any) => ({ ...tag, [other]: value[other] })
        return {
          build: (value, input) => ({ ...rest(value), [name]: build(value[name], input) }),
          expected: { ...stored, [name]: expected },
        }
      }
      case 'array':
        return this.#editArray(kind.of, stored, choice)
      default: {
        const { build, expected } = this.#newValue(kind.of)
        const add = (all: Any, added: unknown): unknown =>
          kind.type === 'map' ? new Map([...all, ['new', added]]) : { ...all, new: added }
        return {
          build: (value, input) => add(value, build(undefined, input)),
          expected: add(stored, expected),
        }
      }
    }
  }

  #editArray(of: Kind, stored: readonly unknown[], choice: number): Edit {
    if (choice < 0.55) {
      const { build, expected } = this.#newValue(of)
      return { build: (all, input) => [...all, build(undefined, input)], expected: [...stored, expected] }
    }
    const reorder = this.pick([
      (all: Any) => all.filter((_: unknown, i: number) => i > 0),
      (all: Any) => all.toReversed(),
    ])
    if (choice < 0.8) return { build: reorder, expected: reorder(stored) }
    const { build, expected } = this.edit(of, stored[0])
    return { build: (all, input) => all.with(0, build(all[0], input)), expected: stored.with(0, expected) }
  }

  /** A value of literals, unconverted input and parsed input. */
  #newValue(kind: Kind): Edit {
    return this.#fresh(kind, (leaf) => {
      const { schema, inputs } = leaves[leaf]
      const source = this.pick(['literal', 'raw', leaf])
      const given = this.pick<unknown>(inputs)
      const expected = schema.parse(given)
      if (source === 'literal') return { build: () => asInput(given), expected }
      const index = (this.input[source] as unknown[]).push(given) - 1
      return {
        build: (_, input) => (source === 'raw' ? asInput(input.raw[index]) : input[source][index]),
        expected,
      }
    })
  }

  #fresh(kind: Kind, leafOf: (leaf: Leaf) => Edit): Edit {
    if (kind.type === 'leaf') return leafOf(kind.leaf)
    if (kind.type === 'plain') return { build: () => true, expected: true }
    if (kind.type === 'optional') return this.#fresh(kind.of, leafOf)
    const [a, b] = ('of' in kind ? [kind.of, kind.of] : [kind.a, kind.b]).map((each) =>
      this.#fresh(each, leafOf),
    ) as [Edit, Edit]
    const join = (first: unknown, second: unknown): unknown => {
      if (kind.type === 'array') return [first, second]
      const pair = { ...(kind.type === 'tagged' && { tag: 'pair' }), a: first, b: second }
      return kind.type === 'map' ? new Map(Object.entries(pair)) : pair
    }
    return {
      build: (_, input) => join(a.build(undefined, input), b.build(undefined, input)),
      expected: join(a.expected, b.expected),
    }
  }
}

/** A new schema object on each call. Only the conversions are shared. */
export function schemaOf(kind: Kind): z.ZodType {
  switch (kind.type) {
    case 'leaf':
      return leaves[kind.leaf].schema
    case 'plain':
      return z.boolean()
    case 'object':
      return z.object({ a: schemaOf(kind.a), b: schemaOf(kind.b) })
    case 'tagged':
      return z.discriminatedUnion('tag', [
        z.object({ tag: z.literal('other'), a: leaves.hashed.schema }),
        z.object({ tag: z.literal('pair'), a: schemaOf(kind.a), b: schemaOf(kind.b) }),
      ])
    case 'array':
      return z.array(schemaOf(kind.of))
    case 'record':
      return z.record(z.string(), schemaOf(kind.of))
    case 'map':
      return z.map(z.string(), schemaOf(kind.of))
    default:
      return schemaOf(kind.of).optional()
  }
}
