import { randomBytes } from 'node:crypto'
import { type Logger, silentLogger } from '@quorate/base'
import { command, table } from '@quorate/store'
import { z } from 'zod'

const counters = table(1, { name: z.string(), count: z.int() }, { key: 'name' })
const texts = table(2, { name: z.string(), text: z.string() }, { key: 'name' })
const add = command({ counters }, { name: z.string() }, (tx, { name }) => {
  const count = (tx.counters.get(name)?.count ?? 0) + 1
  tx.counters.set({ name, count })
  return count
})
/** Returns 'empty' instead of going below zero. */
const take = command({ counters }, { name: z.string() }, (tx, { name }) =>
  (tx.counters.get(name)?.count ?? 0) === 0 ? 'empty' : (tx.counters.edit(name).count -= 1),
)
const write = command({ texts }, texts.fields, (tx, row) => tx.texts.set(row))

/** Counters, and texts of any size. */
export const definition = { counters, texts, add, take, write }

/** Incompressible text. */
export function textOf(bytes: number): string {
  return randomBytes(bytes / 2).toString('hex')
}

/** A logger that keeps its warnings and errors. */
export function recordingLogger(): Logger & { readonly lines: string[] } {
  const lines: string[] = []
  const record = (fields: { readonly err?: Error }, message: string): void =>
    void lines.push(`${message}: ${fields.err?.message}`)
  return { ...silentLogger, lines, warn: record, error: record }
}
