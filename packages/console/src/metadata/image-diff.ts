import { isDeepStrictEqual } from 'node:util'
import { controller, type ControllerImage, deltaBetween } from '@quorate/controller'
import type { DiffRow } from '../pages.ts'
import { fieldsOf, fieldText, type Row } from './fields.ts'

/** The difference between two images. */
export interface ImageDiff {
  /** The first of the changed rows. */
  readonly rows: readonly DiffRow[]
  readonly total: number
}

interface Change {
  readonly before: Row | undefined
  readonly after: Row | undefined
}

const maxRows = 1_000
const rowsBetweenPauses = 1_000

/** Compares the tables and values of two images. The cost follows the change if `newer` was folded from `older`. */
export async function diffImages(
  older: ControllerImage,
  newer: ControllerImage,
  pause: () => Promise<void>,
): Promise<ImageDiff> {
  const nameOf = (topicId: string) => (newer.topics.get(topicId) ?? older.topics.get(topicId))?.name
  const rows: DiffRow[] = []
  let total = 0
  for (const [table, changes] of changesByPart(older, newer))
    for (const change of changes) {
      if (rows.length < maxRows) rows.push(diffRow(table, change, nameOf))
      if (++total % rowsBetweenPauses === 0) await pause()
    }
  return { rows, total }
}

/** Topics and partitions come last, so that they do not crowd out the rarer changes. */
function changesByPart(older: ControllerImage, newer: ControllerImage): [string, Iterable<Change>][] {
  const delta = deltaBetween(older, newer) as unknown as Record<string, Iterable<Change>>
  const rank = (name: string): number => ['topics', 'partitions'].indexOf(name)
  return Object.entries(controller)
    .toSorted(([a], [b]) => rank(a) - rank(b))
    .map(([name, { kind }]) => {
      if (kind !== 'value') return [name, kind === 'table' ? delta[name]! : []]
      const [before, after] = [older, newer].map((image) => ({ value: (image as Row)[name] }))
      return [name, isDeepStrictEqual(before, after) ? [] : [{ before, after }]]
    })
}

function diffRow(table: string, change: Change, nameOf: (topicId: string) => string | undefined): DiffRow {
  const { before, after } = change
  const part = controller[table as keyof typeof controller]
  const key = (part.kind === 'table' ? [part.key].flat() : []).map((name) => {
    const text = fieldText(table, (after ?? before)!, name)
    return name === 'topicId' ? (nameOf(text) ?? text) : text || '""'
  })
  const row = { table, key: key.join(' / ') }
  if (before === undefined)
    return {
      ...row,
      change: 'added',
      fields: fieldsOf(table, after!, nameOf).map(([name, text]) => ({ name, after: text })),
    }
  if (after === undefined)
    return {
      ...row,
      change: 'removed',
      fields: fieldsOf(table, before, nameOf).map(([name, text]) => ({ name, before: text })),
    }
  const fields = Object.keys({ ...before, ...after })
    .filter((name) => !isDeepStrictEqual(before[name], after[name]))
    .map((name) => ({ name, before: fieldText(table, before, name), after: fieldText(table, after, name) }))
  return { ...row, change: 'changed', fields }
}
