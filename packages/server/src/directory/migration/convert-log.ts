import { type Batch, nextOffset, type RaftLog } from '@quorate/base'
import { type Controller, controller } from '@quorate/controller'
import { isControlBatch } from '@quorate/raft'
import { proposalsIn } from '@quorate/raft/internal'
import { encodeStoreBatch } from '@quorate/store/internal-rows'
import { ServerError } from '../../errors.ts'
import { firstRecords, translatePayload } from './old-records.ts'

const readBytes = 1_048_576

/**
 * Copies a metadata log of release 0.1 into the empty log `target`, with translated payloads.
 *
 * Concurrent writes that shared a batch get one each. Each keeps its offsets and its epoch, and its new payload depends only on the batches up to it. Voters whose logs end
 * differently therefore still have equal batches wherever offset and epoch are equal, as Raft requires.
 *
 * @throws DIRECTORY_DAMAGED if a batch holds no metadata of that release; what the logs throw
 */
export async function convertLog(source: RaftLog, target: RaftLog, clusterId: string): Promise<void> {
  let previous = 0
  let storeOffset = 0

  const convert = (batch: Batch): Batch => {
    if (isControlBatch(batch)) return batch
    const lead = previous === 0 ? firstRecords(clusterId) : []
    // Broker epochs are offsets. The old ones counted control batches, so no-ops keep the new ones above them.
    while (storeOffset + lead.length < batch.baseOffset) lead.push({ type: 'clusterId', set: clusterId })
    try {
      const records = [...lead, ...translatePayload(batch.payload, storeOffset + lead.length)]
      const link = { id: batch.baseOffset + 1, previous, now: Math.floor(batch.timestampMs) }
      previous = link.id
      storeOffset += records.length
      return { ...batch, payload: encodeStoreBatch<Controller>(controller, records, link) }
    } catch (cause) {
      throw new ServerError(
        'DIRECTORY_DAMAGED',
        `cannot migrate the metadata log: the batch at offset ${batch.baseOffset} holds no metadata of release 0.1`,
        'The log is unchanged; inspect it with quorate log dump',
        { cause },
      )
    }
  }

  for (let offset = 0; offset < source.endOffset;) {
    const batches = await source.read(offset, { maxBytes: readBytes })
    await target.write({ batches: batches.flatMap(proposalsIn).map(convert) })
    offset = nextOffset(batches.at(-1) as Batch)
  }
  if (source.hardState !== undefined) await target.write({ hardState: source.hardState })
}
