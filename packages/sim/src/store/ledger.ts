import type { Offset } from '@quorate/base'
import { again, command, event, type Image, refuse, table, value } from '@quorate/store'
import { z } from 'zod'
import { check } from '../checks/violation.ts'
import { mix } from '../trace.ts'
import { peopleParts } from './people.ts'
import { migratedStamps, unmigratedStamps } from './stamps.ts'
import { newerStreams, newestStreams, olderStreams } from './streams.ts'

/** Commands of clients, each by a number that no other has. */
const request = { id: z.int(), key: z.int() }

/** Cells that a large change writes: all of them in one command. */
const cellCount = 12
/** The number of steps of a multi-step command. */
const sliceCount = 3

/** The register, known to both definitions, that mirrors the note of `key`. No other command writes it. */
function witnessOf(key: number): number {
  return -1 - key
}

function definitionsWith(storage: 'memory' | 'disk') {
  const registers = table(1, { key: z.int(), id: z.int() }, { key: 'key', index: ['id'], storage })
  const counters = table(2, { key: z.string(), count: z.int() }, { key: 'key', storage })
  const cells = table(3, { cell: z.int(), id: z.int() }, { key: 'cell', storage })
  const slices = table(4, { id: z.int(), left: z.int() }, { key: 'id', storage })
  const last = value(5, z.int(), 0)

  /** Marks command `id` as executed. Every command writes one of these or a `counted`. */
  const done = event(6, { id: z.int() })
  const counted = event(7, { id: z.int(), key: z.string() }).changes({ counters }, (tx, { key }) => {
    tx.counters.set({ key, count: (tx.counters.get(key)?.count ?? 0) + 1 })
  })

  /** Replaces `expected`, which its caller has read, with `id`. */
  const swap = command(
    { registers, done },
    { ...request, expected: z.int() },
    (tx, { id, key, expected }) => {
      const found = tx.registers.get(key)?.id ?? 0
      if (found !== expected) return refuse('changed', { found })
      tx.registers.set({ key, id })
      tx.done({ id })
      return id
    },
  )

  /** Increments a counter. No two callers may receive the same value. */
  const count = command({ counters, counted }, counted.fields, (tx, { id, key }) => {
    tx.counted({ id, key })
    return tx.counters.get(key)?.count ?? 0
  })

  /** Writes `id` into every cell: more than a batch takes. */
  const fill = command({ cells, last, done }, request, (tx, { id }) => {
    for (let cell = 0; cell < cellCount; cell += 1) tx.cells.set({ cell, id })
    tx.last.set(id)
    tx.done({ id })
    return id
  })

  /** Takes several steps, with other commands in between. */
  const inSlices = command({ slices, done }, request, (tx, { id }) => {
    const left = tx.slices.get(id)?.left ?? sliceCount - 1
    if (left > 0) {
      tx.slices.set({ id, left: left - 1 })
      return again
    }
    tx.slices.delete(id)
    tx.done({ id })
    return id
  })

  const labels = table(15, { key: z.int(), id: z.int().optional() }, { key: 'key', storage })

  /** The first call with key 0 writes a row without an id, and every later one corrects it. */
  const label = command({ labels, done }, request, (tx, { id, key }) => {
    tx.labels.set(key === 0 && tx.labels.get(key) === undefined ? { key } : { key, id })
    tx.done({ id })
    return id
  })

  /** Every kind of part and command whose bugs are observable. */
  const parts = {
    ...peopleParts,
    labels,
    label,
    registers,
    counters,
    cells,
    slices,
    last,
    done,
    counted,
    swap,
    count,
    fill,
    inSlices,
  }

  const olderMarks = table(8, { key: z.int(), id: z.int() }, { key: 'key', storage })

  /** The first version. */
  const older = {
    ...parts,
    ...olderStreams,
    marks: olderMarks,
    mark: command({ marks: olderMarks, done }, request, (tx, { id, key }) => {
      tx.marks.set({ key, id })
      tx.done({ id })
      return id
    }),
    /** There are no notes yet. */
    clear: command({ done }, request, (tx, { id }) => {
      tx.done({ id })
      return id
    }),
  }

  /** Has an extra field, which the older definition must preserve when it writes the others. */
  const marks = table(8, { key: z.int(), id: z.int(), note: z.int().default(0) }, { key: 'key', storage })
  const notes = table(9, { key: z.int(), id: z.int() }, { key: 'key', storage })
  /** The older definition does not know its effects. */
  const cleared = event(10, { key: z.int() }).changes({ registers, marks, notes }, (tx, { key }) => {
    tx.notes.delete(key)
    tx.registers.delete(witnessOf(key))
    if (tx.marks.get(key) !== undefined) tx.marks.edit(key).note = 0
  })

  /** The same with an extra field, table, event, command and tag. */
  const newer = {
    ...parts,
    ...newerStreams,
    marks,
    notes,
    cleared,
    mark: command({ marks, done }, request, (tx, { id, key }) => {
      tx.marks.set({ key, id, note: tx.marks.get(key)?.note ?? 0 })
      tx.done({ id })
      return id
    }),
    note: command({ registers, marks, notes, done }, request, (tx, { id, key }) => {
      tx.marks.set({ key, id: tx.marks.get(key)?.id ?? 0, note: id })
      tx.notes.set({ key, id })
      tx.registers.set({ key: witnessOf(key), id })
      tx.done({ id })
      return id
    }),
    clear: command({ cleared, done }, request, (tx, { id, key }) => {
      tx.cleared({ key })
      tx.done({ id })
      return id
    }),
  }

  const narrowLabels = table(15, { key: z.int(), id: z.int() }, { key: 'key', storage })

  /** The same with an upcast, other tags and a narrower table. */
  const newest = {
    ...newer,
    ...newestStreams,
    labels: narrowLabels,
    label: command({ labels: narrowLabels, done }, request, (tx, { id, key }) => {
      tx.labels.set({ key, id })
      tx.done({ id })
      return id
    }),
  }

  return {
    ledgers: { older, newer, newest },
    everyRecord: { ...newest, labels, label, ...migratedStamps(storage) },
  }
}

const inMemory = definitionsWith('memory')

/** What the nodes and clients of one cluster may run. */
export const ledgers = inMemory.ledgers

const onDisk = definitionsWith('disk').ledgers

/** The states of the table `stamps`. Only runs with a migration have it. */
export const stampForms = ['absent', 'unmigrated', 'migrated'] as const

/** An engine is compiled once for each object. */
const definitions = new Map<string, typeof ledgers.older>()

/** What a node runs. */
export function definitionOf(
  release: Release,
  storage: 'memory' | 'disk',
  form: (typeof stampForms)[number],
): typeof ledgers.older {
  const key = `${release} ${storage} ${form}`
  if (!definitions.has(key)) {
    const stamps = form === 'absent' ? {} : (form === 'migrated' ? migratedStamps : unmigratedStamps)(storage)
    definitions.set(key, {
      ...(storage === 'disk' ? onDisk : ledgers)[release],
      ...stamps,
    } as typeof ledgers.older)
  }
  return definitions.get(key)!
}

/** The oldest first. */
export const releases = ['older', 'newer', 'newest'] as const

/** No node runs this definition. It reads the records of every version. */
export const everyRecord = inMemory.everyRecord

/** One of {@link ledgers}. */
export type Release = keyof typeof ledgers

/** Checks that the older definition preserved the data that it does not know. @throws Violation */
export function checkNotes(
  offset: Offset,
  { registers, marks, notes }: Pick<Image<typeof ledgers.newer>, 'registers' | 'marks' | 'notes'>,
): void {
  for (const { key, id } of registers.range({ to: 0 })) {
    const [note, row] = [marks.get(witnessOf(key))?.note, notes.get(witnessOf(key))?.id]
    check(
      note === id && row === id,
      'older definitions preserve unknown fields',
      () => `at ${offset} the note of ${witnessOf(key)} is ${id}, and its mark says ${note}, its row ${row}`,
    )
  }
}

/** A hash of the rows that every version has, at some offsets and otherwise 0. The state hash covers only what was written. */
export function rowsHashOf(store: {
  readonly offset: Offset
  readonly image: Pick<Image<typeof ledgers.older>, 'registers' | 'counters' | 'cells' | 'slices'>
}): number {
  if (store.offset % 8 !== 0) return 0
  const { registers, counters, cells, slices } = store.image
  const rows = [...registers.by('id'), ...counters, ...cells, ...slices]
  const fields = rows.flatMap((row) => Object.values<number | string>(row))
  return fields
    .flatMap((field) => (typeof field === 'string' ? Array.from(Buffer.from(field)) : field))
    .reduce(mix, registers.size)
}
