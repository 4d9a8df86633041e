import { systemClock, systemRandom } from '@quorate/base'
import { closers } from '@quorate/base/internal'
import { StoreError, upgradePending } from '../../errors.ts'
import type { EventIndex } from '../../event-index/event-index.ts'
import { temporaryPlace } from '../../event-index/guarded-place.ts'
import { openContents } from '../../event-index/open-contents.ts'
import { OpenIndex } from '../../event-index/open-index.ts'
import { recordedSchemaId } from '../../protocol/announcements.ts'
import { currentGeneration, type HistoryState, offsetFault } from '../../protocol/history/history-state.ts'
import type { Page, PageRequest } from '../../protocol/history/pages.ts'
import type { Definition } from '../../schema/definition/parts.ts'
import { Engine } from '../../state-machine/engine.ts'
import type { State } from '../../state-machine/image/state.ts'
import type { Loader } from '../../state-machine/snapshots/loader.ts'
import { openStoppedFiles } from '../offline/open-stopped.ts'
import type { StoppedFiles } from '../offline/stopped-store.ts'
import type { EventSource } from './event-source.ts'

const flushBytes = 4_194_304
const maxEvents = 512

/** Follows the history and the recorded schema of any store, and leaves out its image. */
class ImagelessEngine extends Engine {
  override fold(state: State): State {
    return state
  }

  override loader(): Loader {
    return { add: () => undefined, finish: () => this.empty } as unknown as Loader
  }
}

/**
 * The events in the log of a stopped node. They go into a temporary index, which honours rewrites and erasures as a node's does.
 *
 * @throws STORE_HISTORY_DISABLED, and what `openStopped` throws
 */
export async function stoppedSource(path: string, signal: AbortSignal | undefined): Promise<EventSource> {
  const engine = new ImagelessEngine({})
  const parts = closers()
  const place = temporaryPlace()
  try {
    const files = parts.add(await openStoppedFiles(engine, path))
    const { history, folded } = await files.replayed()
    if (history?.phase !== 'complete')
      throw new StoreError('STORE_HISTORY_DISABLED', `${path} has no permanent history`)
    parts.add({ close: async () => place.release?.() })
    const context = {
      catalog: engine.events,
      taggers: new Map(),
      recordedNames: () => new Map(),
      random: systemRandom,
    }
    // A failed merge only makes the reads slower, and damage fails them.
    const contents = await openContents(await place.open(true), {
      ...context,
      clock: systemClock,
      onError: () => undefined,
    })
    const open = parts.add(OpenIndex.empty(contents, history, currentGeneration(history), context))
    while (!(await readLog(open, files, signal)));
    if (open.offset < 0 || open.cursor.last.id !== folded.last.id) throw open.cursor.notContinued()
    files.assertIntact()
    return {
      page: async (request) => pageOf(open.index, history, open.offset, request),
      schema: async () => folded.memberSchemas.get(recordedSchemaId) ?? '{}',
      [Symbol.asyncDispose]: () => parts.closeAll(),
    }
  } catch (error) {
    await parts.closeAll()
    throw error
  }
}

/** @returns false if the cursor has moved back */
async function readLog(
  open: OpenIndex,
  files: StoppedFiles<Definition>,
  signal: AbortSignal | undefined,
): Promise<boolean> {
  for await (const batches of files.batchesFrom(open.cursor.last.position)) {
    signal?.throwIfAborted()
    if (!batches.every((batch) => open.cursor.take(batch))) return false
    if (open.index.bufferedBytes >= flushBytes) await open.flush()
  }
  return true
}

function pageOf(index: EventIndex, history: HistoryState, offset: number, request: PageRequest): Page {
  const { query, after, backwards } = request
  const end = Math.min(request.until, offset)
  const fault = offsetFault(history, after, offset)
  if (fault !== undefined) throw fault
  if (!index.storesTags && query.some(({ tags }) => tags.length > 0))
    throw upgradePending(
      'older-release',
      'an earlier release wrote this log, and stored no tags; query the running store',
    )
  const { events, reached } = index.search(query, {
    after,
    until: end,
    backwards,
    limit: Math.min(request.limit, maxEvents),
  })
  return { entries: events, reached, end }
}
