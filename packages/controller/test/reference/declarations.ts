import assert from 'node:assert/strict'
import { globSync, readFileSync } from 'node:fs'
import { join } from 'node:path'

const sources = globSync(join(import.meta.dirname, '../../src/**/*.ts')).map((file) =>
  readFileSync(file, 'utf8'),
)
const comment = String.raw`/\*\*((?:(?!\*/)[^])*)\*/\s*`

/** What the sources say of a part of the controller, and of the fields that stand in the same file. */
export function declarationOf(name: string): {
  readonly text: string
  readonly field: (name: string) => string
} {
  const declared = new RegExp(
    String.raw`${comment}(?:export )?const ${name} = (?:(?:table|value|event|command)\(|\(.*: Settings\) =>)`,
  )
  const source = sources.find((one) => declared.test(one))
  assert(source !== undefined, `${name} has a doc comment`)
  const text = plain(declared.exec(source)![1]!)
    .replace('@returns', 'Returns')
    .replaceAll(/\nRefuses/g, '\n\nRefuses')
  return {
    text,
    field(field) {
      // The declaration's own field comes first, then a unique one in a shared schema. Fields of other parts never count.
      const named = new RegExp(String.raw`(?:${comment})?\b${field}: z\b`, 'g')
      const own = source.slice(source.search(declared)).split(/\n(?=\/\*\*)/)[0]!
      const shared = source
        .split(/\n(?=\/\*\*)/)
        .filter((one) => !/= (?:table|event)\(/.test(one))
        .join('\n')
      const found =
        [own, shared].map((part) => Array.from(part.matchAll(named))).find(({ length }) => length > 0) ?? []
      return found.length === 1 ? plain(found[0]![1] ?? '').replaceAll('\n', ' ') : ''
    },
  }
}

function plain(text: string): string {
  return text
    .replaceAll(/^ *\* ?/gm, '')
    .replaceAll(/\{@link (\w+)\}/g, '`$1`')
    .replace('@default', 'Default:')
    .trim()
}
