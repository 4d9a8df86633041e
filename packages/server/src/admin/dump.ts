import { access } from 'node:fs/promises'
import { controller } from '@quorate/controller'
import { openStopped } from '@quorate/store'
import { z } from 'zod'
import { layoutOf } from '../directory/layout.ts'
import { hasOldLog } from '../directory/migration/old-log.ts'
import { ServerError } from '../errors.ts'
import { kafkaRecord } from './kafka-records.ts'

/** One line of what `dump` prints. */
export const dumpOutput = z.strictObject({
  /** Of the batch that it was written with, in the log; absent for the rows of a snapshot. */
  offset: z.int().optional(),
  /** When the active controller wrote it. */
  time: z.iso.datetime().optional(),
  /** Kafka's name. */
  type: z.string(),
  data: z.record(z.string(), z.unknown()),
})
type DumpedRecord = z.output<typeof dumpOutput>

/** What is to be dumped. */
export interface DumpOptions {
  /** The rows of the newest snapshot instead of the log. @default whether there is no log */
  readonly snapshot?: boolean
}

/**
 * Streams the metadata records from the disk of a stopped node. It holds one transaction in memory.
 *
 * @param directory - the node's data directory, its store, or only the store's log or snapshots
 * @throws USAGE: there is no snapshot; what `openStopped` throws
 */
export async function* dumpRecords(
  directory: string,
  options: DumpOptions = {},
): AsyncGenerator<DumpedRecord, void, undefined> {
  await using stopped = await openStopped(controller, { path: await storePathOf(directory) })
  const snapshot = stopped.snapshots.at(-1)
  if (options.snapshot ?? !stopped.hasLog) {
    if (snapshot === undefined)
      throw new ServerError('USAGE', `there is no snapshot in ${directory}`, 'Leave out --snapshot')
    for await (const record of stopped.snapshotRecords(snapshot)) yield kafkaRecord(record)
    return
  }
  for await (const { position, timeMs, record } of stopped.records())
    yield { offset: position, time: new Date(timeMs).toISOString(), ...kafkaRecord(record) }
}

/** A node keeps its metadata in a store below its own directory. */
export async function storePathOf(directory: string): Promise<string> {
  const { metadata, identity } = layoutOf(directory)
  const exists = (path: string): Promise<boolean> =>
    access(path).then(
      () => true,
      () => false,
    )
  if (await exists(metadata)) return metadata
  if (!(await exists(identity)) || !(await hasOldLog(directory))) return directory
  const action = 'Start the node once to migrate it, or use quorate log dump'
  throw new ServerError('USAGE', `${directory} has the layout of release 0.1`, action)
}
