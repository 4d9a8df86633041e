/** Refuses a start with a definition under which stored rows would vanish or change without an error. */
import { isDeepStrictEqual } from 'node:util'
import { packValue, type Schema, unpackValue } from '@quorate/store/internal'
import { ShardError } from '../errors.ts'
import type { CheckedRows } from './checked-rows.ts'
import { defaultOf, hasConstantDefault, partsOf, type Path } from './defaults.ts'
import type { ShardDefinition, ShardTable } from './definition.ts'
import { below, decodeHead, headRow } from './format.ts'
import { fillsAnyOf } from './values.ts'

const recordKey = 'tables'
const recordVersion = 1

type Default = readonly [path: Path, value: unknown]
/** What this server knows of a table. A dropped one stays, because a rollback brings it back. */
type Recorded = readonly [name: string, isDeclared: boolean, defaults: readonly Default[]]

/** Whether a row of the table in any replica has a value that passes `test`. */
type HasRow = (table: string, test: (value: Uint8Array) => boolean) => Promise<boolean>

/**
 * Compares a definition with the replicas, and with the record of this server's last start. It then replaces that record.
 *
 * @throws SHARD_STORAGE_MISMATCH, and has written nothing; SHARD_STORAGE_FAILED
 */
export async function checkRedeployment(
  rows: CheckedRows,
  generations: readonly string[],
  { topic, tables }: Pick<ShardDefinition, 'tables' | 'topic'>,
): Promise<void> {
  checkCount(rows, generations, topic)
  const hasRow: HasRow = async (table, test) => {
    for (const generation of generations)
      for await (const page of rows.pages(below(`${generation}/${table}`)))
        if (page.some(([, value]) => test(value))) return true
    return false
  }
  const stored = rows.get(recordKey)
  const before = new Map((stored === undefined ? [] : decodeRecord(stored)).map((one) => [one[0], one]))
  await checkNames(before, tables, hasRow)
  const after = new Map<string, Recorded>(
    Array.from(before.values(), ([name, , all]) => [name, [name, false, all]]),
  )
  for (const table of tables) {
    const defaults = await checkedDefaults(table, before.get(table.name)?.[2] ?? [], hasRow)
    after.set(table.name, [table.name, true, defaults])
  }
  const bytes = packValue([recordVersion, ...after.values()])
  if (stored === undefined || Buffer.compare(stored, bytes) !== 0) await rows.write([[recordKey, bytes]])
}

/** Under another count, a shard that has not been written would serve keys whose rows are in another. */
function checkCount(
  rows: CheckedRows,
  generations: readonly string[],
  topic: ShardDefinition['topic'],
): void {
  const counts = generations
    .flatMap((generation) => rows.get(`${generation}/${headRow}`) ?? [])
    .map(decodeHead)
    .flatMap(({ name, shards }) => (name === topic.name ? shards : []))
  // Release 0.13 may have written under two counts, and each must still open its shards.
  if (counts.length === 0 || counts.includes(topic.numPartitions)) return
  throw mismatch(
    `the data was written with ${counts[0]} shards, but the definition has ${topic.numPartitions}; set shards to ${counts[0]} again, or empty this server's path if you have deleted that topic`,
  )
}

/** A renaming lacks a table and adds an unknown one. A rollback adds none. */
async function checkNames(
  before: ReadonlyMap<string, Recorded>,
  tables: readonly ShardTable[],
  hasRow: HasRow,
): Promise<void> {
  const added = tables.find(({ name }) => !before.has(name))
  if (added === undefined) return
  for (const [name, isDeclared] of before.values())
    if (isDeclared && !tables.some((table) => table.name === name) && (await hasRow(name, () => true)))
      throw mismatch(
        `the definition lacks the table ${name}, which has rows, and adds ${added.name}; if you have renamed it, restore its name, and otherwise drop one table and add the other in two deployments`,
      )
}

/** @returns the defaults to record */
async function checkedDefaults(
  table: ShardTable,
  before: readonly Default[],
  hasRow: HasRow,
): Promise<Default[]> {
  const parts = partsOf(table.value)
  const now = parts
    .filter(({ schema }) => hasConstantDefault(schema))
    // Packing gives a value the form of a recorded one.
    .map(({ path, schema }) => ({
      schema,
      own: unpackValue(packValue([path, defaultOf(schema)])) as Default,
    }))
  const gone = before.filter((old) => !now.some(({ own }) => isDeepStrictEqual(own, old)))
  const fresh = now.filter(({ own }) => !before.some((old) => isDeepStrictEqual(own, old)))
  for (const [path, value] of gone) {
    const changed = fresh.filter(({ own }) => isSameField(own[0], path) && !isDeepStrictEqual(own[1], value))
    const schemas = new Set<Schema>(changed.map(({ schema }) => schema))
    if (schemas.size > 0 && (await hasRow(table.name, fillsAnyOf(table.value, schemas))))
      throw mismatch(
        `the default of ${[table.name, ...fieldOf(path)].join('.')} has changed, which would change the rows that lack that field; start this server with the earlier default, get and set each row of ${table.name}, and then change it`,
      )
  }
  // Otherwise a default could change in two steps, through a deployment in which its field is optional.
  const resting = gone.filter(
    ([path]) =>
      parts.some((part) => isSameField(part.path, path)) &&
      !fresh.some(({ own }) => isSameField(own[0], path)),
  )
  return [...now.map(({ own }) => own), ...resting]
}

/** A stored value does not say which option of a union it has, and options can move. */
function fieldOf(path: Path): Path {
  return path.filter((step) => typeof step === 'string')
}

function isSameField(a: Path, b: Path): boolean {
  return isDeepStrictEqual(fieldOf(a), fieldOf(b))
}

function decodeRecord(bytes: Uint8Array): Recorded[] {
  const [version, ...tables] = unpackValue(bytes) as [number, ...Recorded[]]
  if (version === recordVersion) return tables
  throw mismatch(`the record of the tables is from a later release: version ${version}`)
}

function mismatch(message: string): ShardError {
  return new ShardError('SHARD_STORAGE_MISMATCH', message)
}
