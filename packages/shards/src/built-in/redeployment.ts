/** Refuses a start with a definition under which stored rows would vanish or change without an error. */
import { ShardError } from '../errors.ts'
import type { CheckedRows } from './checked-rows.ts'
import type { ShardDefinition } from './definition.ts'
import { below, decodeHead, headRow } from './format.ts'
import { type DeclaredTables, recordKey } from './table-record.ts'

/**
 * Compares a definition with the replicas in `generations`, and with the record of this server's last start.
 *
 * @returns the new record, which it has stored
 * @throws SHARD_STORAGE_MISMATCH, and has written nothing; SHARD_STORAGE_FAILED
 */
export async function checkRedeployment(
  rows: CheckedRows,
  generations: readonly string[],
  topic: ShardDefinition['topic'],
  tables: DeclaredTables,
): Promise<Uint8Array> {
  checkTopic(rows, generations, topic)
  const stored = rows.get(recordKey)
  for (const [table, objections] of Map.groupBy(tables.objectionsTo(stored), (one) => one.table))
    for (const generation of generations)
      for await (const page of rows.pages(below(`${generation}/${table}`)))
        for (const { test, message } of objections)
          if (page.some(([, value]) => test(value))) throw new ShardError('SHARD_STORAGE_MISMATCH', message)
  const record = tables.recordAfter(stored)
  if (stored === undefined || Buffer.compare(stored, record) !== 0) await rows.write([[recordKey, record]])
  return record
}

/** Under another name or count, a shard that has not been written would serve keys whose rows are in another. */
function checkTopic(
  rows: CheckedRows,
  generations: readonly string[],
  topic: ShardDefinition['topic'],
): void {
  const heads = generations
    .flatMap((generation) => rows.get(`${generation}/${headRow}`) ?? [])
    .map(decodeHead)
  // Release 0.13 may have written under two counts, and each must still open its shards.
  if (
    heads.length === 0 ||
    heads.some(({ name, shards }) => name === topic.name && shards === topic.numPartitions)
  )
    return
  const { name, shards } = heads.find((head) => head.name === topic.name) ?? heads[0]!
  const remedy = name === topic.name ? `set shards to ${shards} again` : `set its name to ${name} again`
  throw new ShardError(
    'SHARD_STORAGE_MISMATCH',
    `the data was written as ${name} with ${shards} shards, but the definition has ${topic.numPartitions}, and is named ${topic.name}; ${remedy}, or empty this server's path if you have deleted that topic`,
  )
}
