import { recordedSchemaId } from '../protocol/announcements.ts'
import type { PurgeStart } from '../protocol/history/purge-state.ts'
import type { Outline } from '../schema/codecs/shape.ts'
import type { Definition } from '../schema/definition/parts.ts'
import type { HistoryExport } from './events/history-export.ts'
import type { ScratchPlace } from '../client/events/spool.ts'
import { type Replicated, writeReplicated } from './replica/snapshot.ts'
import type { Caller } from '../client/calls/caller.ts'
import type { Engine } from '../state-machine/engine.ts'
import { copiedFrom } from '../state-machine/system/former-ids.ts'
import type { EventHistory } from './event-history.ts'
import type { StoreNodeOptions } from './node-options.ts'

/** What a backup and an archive need of the node whose state they copy. */
export interface SourceNode<D extends Definition> {
  readonly parts: Pick<
    StoreNodeOptions<D>,
    'engine' | 'clock' | 'logger' | 'ordering' | 'scratchPlace' | 'storeId' | 'wantsHistory'
  >
  readonly engine: Engine<D>
  readonly offset: number
  readonly restoredAt: number
  readonly historyStart: number | undefined
  readonly eventHistory: EventHistory
  readonly commands: Pick<Caller, 'call'>
  replicated(): Replicated
  confirm(options?: { readonly signal?: AbortSignal }): Promise<number>
}

/** Everything in a backup. */
export interface BackupContents {
  readonly header: {
    readonly offset: number
    readonly createdAtMs: number
    readonly clusterId?: string
    readonly outline: Outline
  }
  /** What `writeReplicated` yields. */
  readonly snapshot: AsyncIterable<Uint8Array>
  /** The entries of a permanent history, each piece with whole entries. */
  readonly history: { readonly pieces: AsyncIterable<Uint8Array>; readonly hasTags: boolean } | undefined
}

/** Options of {@link takeBackup}. */
export interface TakeOptions<Moment> {
  readonly signal: AbortSignal | undefined
  /** @default the node's */
  readonly scratchPlace?: ScratchPlace | undefined
  /** Is called when the image is taken, which may happen several times. The last result counts. */
  readonly alongside?: () => Moment
  /** The results of commands before it are dropped. @default the node's last purge */
  readonly purge?: PurgeStart | undefined
  /** The node only replays another store's archive, so its own id means nothing to clients. @default false */
  readonly isReplay?: boolean
}

/** Fixes a state that `node` has had. Read its contents once, before disposing of it. */
export async function takeBackup<D extends Definition, Moment = undefined>(
  node: SourceNode<D>,
  { signal, scratchPlace = node.parts.scratchPlace, alongside, purge, isReplay }: TakeOptions<Moment>,
): Promise<BackupContents & AsyncDisposable & { readonly moment: Moment | undefined }> {
  if (node.replicated().history !== undefined) await node.eventHistory.untilOn(signal)
  const storeId = isReplay === true ? undefined : node.parts.storeId?.()
  if (node.historyStart === undefined) {
    const nothing = (): Promise<void> => Promise.resolve()
    return {
      ...imageOf(node, undefined, storeId),
      moment: alongside?.(),
      history: undefined,
      [Symbol.asyncDispose]: nothing,
    }
  }
  const source = await node.eventHistory.export(signal)
  const copy = source.copy(node.historyStart, scratchPlace, node.parts.logger)
  const dispose = (): Promise<void> => copy[Symbol.asyncDispose]()
  const { offset, lastPurge, ...taken } = await copy
    .take(async (least) => {
      // A node without an index reads the events from the leader, which may be ahead of it.
      if (node.offset < least) await node.confirm(signal && { signal })
      const image = imageOf(node, source, storeId)
      return {
        ...image,
        offset: image.header.offset,
        lastPurge: node.replicated().purge?.last,
        moment: alongside?.(),
      }
    })
    .catch((error: unknown) => dispose().then(() => Promise.reject(error)))
  async function* pieces(): AsyncGenerator<Uint8Array, void, undefined> {
    yield* copy.encoded()
    yield* source.encodedRest(offset, purge ?? lastPurge)
  }
  return {
    ...taken,
    history: { pieces: pieces(), hasTags: source.storesTags },
    [Symbol.asyncDispose]: dispose,
  }
}

function imageOf<D extends Definition>(
  node: SourceNode<D>,
  source: HistoryExport | undefined,
  storeId: string | undefined,
): Omit<BackupContents, 'history'> {
  const { engine, clock, ordering } = node.parts
  // A restored store begins a log and a lineage of its own, so it has no use for the spans.
  const { history: kept, spans: _, ...rest } = node.replicated()
  const replicated = {
    ...rest,
    state: copiedFrom(rest.state, storeId),
    unfinished: [],
    purge: undefined,
    history: kept && source?.describe(kept),
  }
  const cluster = ordering.members && { clusterId: ordering.members.view().clusterId }
  // During an upgrade, this node's definition is ahead of the stored data.
  const recorded = replicated.memberSchemas.get(recordedSchemaId)
  const outline = engine.schema.storedOutline(recorded, replicated.state)
  const header = { offset: replicated.state.offset, createdAtMs: clock.wallTime(), ...cluster, outline }
  return { header, snapshot: writeReplicated(engine, replicated) }
}
