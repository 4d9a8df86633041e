import { readFile } from 'node:fs/promises'
import { dirname } from 'node:path'
import { type Document, LineCounter, parseDocument } from 'yaml'
import type { z } from 'zod'
import { ServerError } from '../errors.ts'
import { resolveReferences } from './references.ts'
import { yamlProblem, type YamlProblem } from './yaml-problem.ts'

/** A YAML file that fits a schema. */
export interface CheckedYaml<Value> {
  readonly value: Value
  /** For lines of what is wrong all the same. */
  readonly document: Document
  readonly lines: LineCounter
}

/** Reads the file at `path`, which `option` has named. @throws CONFIG_NOT_READABLE */
export async function readConfigFile(path: string, option: string): Promise<string> {
  try {
    return await readFile(path, 'utf8')
  } catch (cause) {
    throw new ServerError(
      'CONFIG_NOT_READABLE',
      `the config file ${path} cannot be read (${(cause as NodeJS.ErrnoException).code})`,
      `Give the path of a readable file to ${option}`,
      { cause },
    )
  }
}

/**
 * Checks the text of a YAML file and fills in references and defaults. `name` is the path of the file.
 *
 * @param knownKeys - those that there are at a place, to suggest the nearest
 * @throws CONFIG_INVALID
 */
export function checkedYaml<Schema extends z.ZodType>(
  text: string,
  name: string,
  schema: Schema,
  knownKeys: (path: readonly PropertyKey[]) => readonly string[],
): CheckedYaml<z.output<Schema>> {
  const lines = new LineCounter()
  const document = parseDocument(text, { lineCounter: lines, prettyErrors: false })
  const broken = document.errors[0]
  if (broken) throw invalidConfig(name, { line: lines.linePos(broken.pos[0]).line, what: broken.message })
  const unresolved = resolveReferences(document, lines, dirname(name))
  if (unresolved) throw invalidConfig(name, unresolved)
  const result = schema.safeParse(document.toJS())
  if (!result.success) throw invalidConfig(name, yamlProblem(result.error.issues, document, lines, knownKeys))
  return { value: result.data, document, lines }
}

/** The error for a config file with something wrong in a line. */
export function invalidConfig(name: string, { line, what }: YamlProblem): ServerError {
  return new ServerError(
    'CONFIG_INVALID',
    `${name}:${line}: ${what}`,
    'Correct the file; docs/reference/configuration.md lists every key',
  )
}
