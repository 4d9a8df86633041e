import { type Clock, errorCode, type Logger } from '@quorate/base'
import { afterOthers } from '@quorate/base/internal'
import type { DiskState } from '../../disk-tables/disk-state.ts'
import { readBatch } from '../../protocol/batch-codec.ts'
import type { EarlierSnapshot, Ordering } from '../../protocol/ordering.ts'
import { splitRecords } from '../../schema/record.ts'
import type { State } from '../../state-machine/image/state.ts'
import type { Machine } from '../../state-machine/machine.ts'
import { Replica } from '../replica/replica.ts'
import { offsetOfSnapshot } from '../replica/snapshot.ts'
import type { Milestones } from './milestones.ts'
import { readFrom } from './past-changes.ts'

/** Dependencies of {@link earlierState}. */
export interface EarlierStateSource {
  readonly engine: Machine
  readonly ordering: Pick<Ordering, 'read' | 'readSnapshots'>
  readonly milestones: Milestones
  /** Makes room for the disk tables of another state. Absent if there are none. */
  readonly newScratch?: (() => DiskState) | undefined
  readonly clock: Clock
  readonly logger: Logger
}

/** The bytes of records that are folded between two turns of the event loop. */
export const bytesPerTurn = 65_536

/**
 * Rebuilds the state at an applied `offset` from a snapshot, or from the beginning, and the log after it. Its indexes are postponed.
 *
 * @returns undefined if the backend no longer has what that takes, or if `signal` aborts
 */
export async function earlierState(
  source: EarlierStateSource,
  offset: number,
  signal: Pick<AbortSignal, 'aborted'>,
): Promise<State | undefined> {
  try {
    for await (const snapshot of source.ordering.readSnapshots?.() ?? []) {
      const peeked = await offsetOfSnapshot(snapshot.contents)
      if (peeked.offset <= offset) return await replay(source, offset, signal, { ...snapshot, ...peeked })
      await peeked.close()
    }
    return await replay(source, offset, signal)
  } catch (error) {
    // The first code means that the log does not continue the snapshot.
    if (
      !['STORE_HISTORY_REPLACED', 'LOG_SNAPSHOT_NOT_FOUND', 'STORE_CLOSED'].includes(errorCode(error) ?? '')
    )
      source.logger.warn({ err: error, offset }, 'cannot rebuild the image at which a subscriber resumes')
    return undefined
  }
}

async function replay(
  { engine, ordering, milestones, newScratch, clock }: EarlierStateSource,
  offset: number,
  signal: Pick<AbortSignal, 'aborted'>,
  snapshot?: EarlierSnapshot,
): Promise<State | undefined> {
  let records: Uint8Array | undefined
  const replica = new Replica({
    engine,
    clock,
    onStep: (step) => ([records] = step.records),
    onLoaded: () => (records = undefined),
  })
  replica.keepOnDisk(newScratch)
  replica.beginReplay()
  let bytes = 0
  if (snapshot !== undefined) await replica.load(snapshot.contents)
  for await (const batches of readFrom(ordering, snapshot?.next ?? 0)) {
    for (const batch of batches) {
      if ((bytes += batch.bytes.length) >= bytesPerTurn) {
        bytes = 0
        if (signal.aborted) return undefined
        await replica.spill()
        await afterOthers()
      }
      const { state, last } = replica.folded
      const isWhole = replica.isBetweenChanges || !readBatch(batch.bytes).continues
      replica.apply([batch])
      if (replica.folded.state.offset <= offset) continue
      if (records === undefined) return undefined
      // It spares the reader of the following records a scan of the whole log.
      if (isWhole) milestones.remember({ position: batch.position, previous: last.id, offset: state.offset })
      return engine.fold(state, splitRecords(records, offset - state.offset)[0], replica.folded.last)
    }
  }
  return undefined
}
