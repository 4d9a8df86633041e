import { readFileSync } from 'node:fs'
import { resolve } from 'node:path'
import { type Document, type LineCounter, visit } from 'yaml'
import type { YamlProblem } from './yaml-problem.ts'

const reference = /\$\{(env|file):([^}]+)\}/g

/**
 * Replaces `${env:NAME}` and `${file:path}` in the values of a document (as KIP-297 does). What they stand for is never read as YAML,
 * and so cannot add keys. Without quotes, a value that comes to a whole number, `true` or `false` is one.
 *
 * @param directory - where relative paths begin
 * @returns the first reference to something that is not there
 */
export function resolveReferences(
  document: Document,
  lines: LineCounter,
  directory: string,
): YamlProblem | undefined {
  let problem: YamlProblem | undefined
  visit(document, {
    Scalar(role, scalar) {
      if (role === 'key' || typeof scalar.value !== 'string') return
      const text = scalar.value.replaceAll(reference, (whole, source: string, name: string) => {
        try {
          return source === 'env'
            ? variable(name)
            : readFileSync(resolve(directory, name), 'utf8').replace(/\r?\n$/, '')
        } catch (error) {
          problem ??= {
            line: lines.linePos(scalar.range?.[0] ?? 0).line,
            what: `${whole}: ${(error as Error).message}`,
          }
          return whole
        }
      })
      if (text === scalar.value) return
      const isTyped = scalar.type === 'PLAIN' && /^(?:0|[1-9]\d{0,14}|true|false)$/.test(text)
      scalar.value = isTyped ? JSON.parse(text) : text
    },
  })
  return problem
}

function variable(name: string): string {
  const value = process.env[name]
  if (typeof value !== 'string') throw new Error('the variable is not set')
  return value
}
