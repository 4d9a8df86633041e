import type { Store } from '../../assembly/store.ts'
import { StoreError } from '../../errors.ts'
import { hasCarried } from '../../schema/codecs/fields.ts'
import type { EventQuery, EventType, StoredEvent } from '../../schema/definition/events.ts'
import type { Definition } from '../../schema/definition/parts.ts'
import { type BackupDestination, writeDestination } from '../backup/backup-io.ts'
import type { ExportInfo } from '../backup/export-store.ts'
import { nodeOf } from '../node-of.ts'
import { jsonOfEvent } from './event-json.ts'

const pieceLength = 65_536

/**
 * Writes the matching events that were acknowledged before the call as JSON Lines, which `importEvents` reads:
 * `{"offset":1,"time":"2026-01-01T00:00:00.000Z","type":"Deposited","recordId":"1","tags":[],"data":{"cents":5},"metadata":{}}`.
 * They are those that the store had at one offset: an erasure during the export may move that past the erasing command. Above 16 MiB, they
 * first go into the system's temporary directory.
 *
 * @throws the errors of `events` and `barrier`; STORE_EVENT_UNREADABLE also for an event with fields that this definition lacks;
 *   STORE_BACKUP_IO, STORE_SCRATCH_FAILED, or the error of the stream `to`
 */
export async function exportEvents<D extends Definition>(
  store: Store<D>,
  to: BackupDestination,
  query: EventQuery<EventType<D>> & { readonly signal?: AbortSignal } = {},
): Promise<ExportInfo> {
  const node = nodeOf(store, 'exportEvents')
  const { signal } = query
  const info = { offset: 0, lines: 0 }
  async function* pieces(): AsyncGenerator<Uint8Array, void, undefined> {
    let text = ''
    await node.barrier(signal && { signal })
    const events = node.eventHistory.reader.eventsAtOnce(query, (least) => ({
      offset: (info.offset = Math.max(least, node.offset)),
    }))
    for await (const event of events) {
      if (hasCarried(event.data)) throw incomplete(event)
      info.lines += 1
      const recordId = node.engine.events.typeIdsOf(event.type)![0]!
      text += `${JSON.stringify(jsonOfEvent({ ...event, recordId }))}\n`
      if (text.length < pieceLength) continue
      yield Buffer.from(text)
      text = ''
    }
    yield Buffer.from(text)
  }
  await writeDestination(to, pieces(), signal)
  return info
}

function incomplete({ offset, type }: StoredEvent): StoreError {
  const message = `the event at offset ${offset} has fields that this definition lacks; export it with the version that wrote it`
  return new StoreError('STORE_EVENT_UNREADABLE', message, { offset, type })
}
