/**
 * What a server knows of the definitions under which its rows were served. It keeps that record, and sends it with each snapshot, so
 * that no start, copy or import lets a stored row vanish or change without an error.
 */
import { inspect, isDeepStrictEqual } from 'node:util'
import { packValue, type Schema, unpackValue } from '@quorate/store/internal'
import { Declined } from '../errors.ts'
import type { ShardEvent, ShardTable } from './definition.ts'
import { eventsIn, logRow, partsOfLabel } from './event-format.ts'
import { type Outline, SchemaOutline, type Succession } from './outline.ts'
import { fillsAnyOf } from './values.ts'

const version = 1

/** The key of a server's record. */
export const recordKey = 'tables'

/** A type of event is recorded as a table with this prefix. */
const eventPrefix = '#'

/** A dropped table stays, because a rollback brings it back. Each outline has a default that rows may still lack. */
type Recorded = readonly [name: string, isDeclared: boolean, outlines: readonly Outline[]]

/** The definition must not serve a row of `table` whose value passes `test`. */
export interface Objection {
  readonly table: string
  readonly test: (value: Uint8Array) => boolean
  readonly message: string
}

/** Compares the tables and events of a definition with records. */
export class DeclaredTables {
  readonly #tables: ReadonlyMap<string, { readonly schema: Schema; readonly outline: SchemaOutline }>

  constructor(tables: readonly ShardTable[], events: readonly ShardEvent[] = []) {
    const all = [
      ...tables.map(({ name, value }) => [name, value] as const),
      ...events.map(({ name, data }) => [eventPrefix + name, data] as const),
    ]
    this.#tables = new Map(
      all.map(([name, schema]) => [name, { schema, outline: new SchemaOutline(schema) }]),
    )
  }

  /** @throws SHARD_STORAGE_MISMATCH for the record of a later release */
  objectionsTo(record: Uint8Array | undefined): Objection[] {
    const before = decoded(record)
    // A renaming lacks a table and adds an unknown one. A rollback adds none.
    const added = this.#tables
      .keys()
      .find((name) => !isEvent(name) && !before.some(([known]) => known === name))
    return before.flatMap(([table, isDeclared, outlines]): Objection[] => {
      const own = this.#tables.get(table)
      if (own !== undefined) return changedDefaults(table, own.schema, own.outline, outlines)
      // A subscriber fails at an event that it lacks.
      if (!isDeclared || added === undefined || isEvent(table)) return []
      const message = `the definition lacks the table ${table}, which has rows, and adds ${added}. To keep those rows, use the definition that has ${table}. To leave them behind, drop one table and add the other in two deployments, in either order`
      return [{ table, test: () => true, message }]
    })
  }

  /** The record that follows `record`, once no row meets an objection. */
  recordAfter(record: Uint8Array | undefined): Uint8Array {
    const all = new Map(
      decoded(record).map(([name, , outlines]): [string, Recorded] => [name, [name, false, outlines]]),
    )
    for (const [name, { outline }] of this.#tables) {
      // Otherwise a default could change in two steps, through a deployment in which its field is optional.
      const resting = restingIn(outline, all.get(name)?.[2] ?? [])
      all.set(name, [name, true, outline.hasDefaults ? [outline.places, ...resting] : resting])
    }
    return packValue([version, ...all.values()])
  }

  /** Adds to this server's record the defaults that the rows of a snapshot may lack, and whose fields have none now. */
  recordWith(own: Uint8Array, received: Uint8Array): Uint8Array {
    const sent = new Map(decoded(received).map(([name, , outlines]) => [name, outlines]))
    const all = decoded(own).map(([name, isDeclared, outlines]): Recorded => {
      const outline = this.#tables.get(name)?.outline
      const resting = outline === undefined ? [] : restingIn(outline, sent.get(name) ?? [])
      const added = resting.filter((one) => !outlines.some((known) => isDeepStrictEqual(known, one)))
      return [name, isDeclared, [...outlines, ...added]]
    })
    return packValue([version, ...all])
  }
}

function restingIn(outline: SchemaOutline, outlines: readonly Outline[]): Outline[] {
  return earlierThan(outline, outlines).flatMap((earlier) => {
    const kept = outline.restingIn(earlier)
    return kept === undefined ? [] : [kept]
  })
}

function changedDefaults(
  name: string,
  schema: Schema,
  outline: SchemaOutline,
  outlines: readonly Outline[],
): Objection[] {
  // The rows have passed this check already.
  if (isDeepStrictEqual(outlines[0], outline.places)) return []
  const changes = earlierThan(outline, outlines)
    .flatMap((earlier) => outline.successionsFrom(earlier))
    .filter(
      (one): one is Required<Succession> =>
        one.now !== undefined && !isDeepStrictEqual(one.before, one.now.value),
    )
  return changes.map(({ path, before, now }) => {
    const fills = fillsAnyOf(schema, new Set([now.schema]))
    const own = name.replace(eventPrefix, '')
    const change = `the default of ${[own, ...path].join('.')} has changed from ${shown(before)} to ${shown(now.value)}`
    if (isEvent(name))
      return {
        table: logRow,
        test: (block) =>
          eventsIn(block)!.some(([label, data]) => partsOfLabel(label)[0] === own && fills(data)),
        message: `${change}, which would change the events that lack that field. Keep the earlier default until they have been deleted, and pass the new value when you emit one`,
      }
    const message =
      `${change}, which would change the rows that lack that field. ` +
      'To keep the earlier value in them, first get and set each row under the earlier default. To give them another, first declare the field optional, and set it in each row'
    return { table: name, test: fills, message }
  })
}

function isEvent(name: string): boolean {
  return name.startsWith(eventPrefix)
}

function earlierThan({ places }: SchemaOutline, outlines: readonly Outline[]): Outline[] {
  return outlines.filter((earlier) => !isDeepStrictEqual(earlier, places))
}

function shown(value: unknown): string {
  return inspect(value, { depth: null, breakLength: Infinity })
}

function decoded(record: Uint8Array | undefined): Recorded[] {
  const [given, ...tables] = (record === undefined ? [version] : unpackValue(record)) as [
    number,
    ...Recorded[],
  ]
  if (given === version) return tables
  throw new Declined(
    'SHARD_STORAGE_MISMATCH',
    `the record of the tables is from a later release: version ${given}`,
  )
}
