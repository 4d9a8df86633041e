import { writeBatch } from '../protocol/batch-codec.ts'
import { ByteWriter } from '../schema/bytes/byte-writer.ts'
import type { Complete, Definition, RecordOf } from '../schema/definition/parts.ts'
import { passiveEngineOf } from '../state-machine/engine.ts'

/** The position of a batch in the chain of a store's batches. */
export interface BatchLink {
  /** A positive integer that no other batch of the log has. */
  readonly id: number
  /** The id of the preceding batch; 0 for the first. */
  readonly previous: number
  /** The time that events see, in milliseconds since 1970. */
  readonly now: number
}

/**
 * Encodes records as one log payload, for tools that convert another log into a store's. Equal arguments give equal bytes.
 *
 * @throws STORE_RECORD_INVALID for a record that fails its schema
 */
export function encodeStoreBatch<D extends Definition>(
  definition: D & Complete<D>,
  records: readonly RecordOf<D>[],
  { id, previous, now }: BatchLink,
): Uint8Array {
  const out = new ByteWriter()
  const header = { id, previous, now, continues: false, isContinued: false, answered: [], announced: [] }
  writeBatch(out, { ...header, records: passiveEngineOf<D>(definition).encodeRecords(records) })
  return out.written()
}
