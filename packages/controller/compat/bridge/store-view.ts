import { sleep, systemClock } from '@quorate/base'
import { type LegacyStore, type QuorumView, type Store, StoreError } from '@quorate/store'
import type { Controller } from '../../src/definition.ts'
import { type ControllerImage, deltaBetween, emptyImage } from '../../src/records/image-delta.ts'
import type { MetadataImage } from '../image/image.ts'
import { emptyImage as emptyState } from '../image/state.ts'
import type { MetadataRecord } from '../records.ts'
import { translateDelta } from './translate-delta.ts'

type MetadataStore = LegacyStore<MetadataImage, MetadataRecord>

const leadershipPollMs = 50

/** Follows today's images with their old form, at the cost of what changed between two calls. */
function translator() {
  let [source, image] = [emptyImage(), emptyState]
  return (next: ControllerImage) => {
    const previous = image
    const step = translateDelta(previous, deltaBetween(source, next))
    ;[source, image] = [next, step.image]
    return { previous, image, delta: step.records }
  }
}

/** Shows today's store as a read-only store of release ef621f8. Images are translated only when they are read. */
export function legacyStoreView(store: Store<Controller>): MetadataStore {
  const translate = translator()
  const closing = new AbortController()
  const close = (): Promise<void> => {
    closing.abort()
    return store.close()
  }
  const view: MetadataStore = {
    get image() {
      return translate(store.image).image
    },
    get offset() {
      return store.offset
    },
    get leadership() {
      const { term, leaderId, nodeId } = store.members.view()
      return { epoch: term, leaderId, leading: leaderId === nodeId }
    },
    write: () =>
      Promise.reject(new StoreError('STORE_NOT_LEADER', 'this store is read-only', { ...view.leadership })),
    async *changes({ signal } = {}) {
      const step = translator()
      let snapshot = true
      for await (const { image, offset } of store.changes(signal && { signal })) {
        yield { ...step(image), offset, epoch: view.leadership.epoch, timestampMs: 0, snapshot }
        snapshot = false
      }
    },
    async *leaderships({ signal } = {}) {
      let last: MetadataStore['leadership'] | undefined
      const hasEnded = (): boolean => closing.signal.aborted || signal?.aborted === true
      while (!hasEnded()) {
        const now = view.leadership
        if (now.epoch !== last?.epoch || now.leaderId !== last.leaderId) yield (last = now)
        await sleep(systemClock, leadershipPollMs)
      }
    },
    async reached(offset, { signal } = {}) {
      for await (const change of store.changes(signal && { signal })) if (change.offset >= offset) return
      signal?.throwIfAborted()
      throw new StoreError('STORE_CLOSED', 'the store was closed')
    },
    barrier: (options) => store.barrier(options),
    status: () => statusOf(store.members.view()),
    failed: store.failed,
    close,
    [Symbol.asyncDispose]: close,
  }
  return view
}

/** A store does not expose the snapshot, the vote or a voter change of its Raft node. */
function statusOf(view: QuorumView): ReturnType<MetadataStore['status']> {
  const { nodeId: id, directoryId, clusterId, quorumId, term: epoch, leaderId, members } = view
  const { role, highWatermark = 0, startOffset = 0, endOffset = 0 } = view
  const followers = leaderId === id ? members.filter((one) => !one.isLeader) : []
  return {
    id,
    directoryId,
    clusterId,
    quorumId,
    epoch,
    leaderId,
    highWatermark,
    startOffset,
    endOffset,
    voterChange: undefined,
    vote: undefined,
    snapshot: undefined,
    areVotersCommitted: true,
    role: role as ReturnType<MetadataStore['status']>['role'],
    leaderHeardAgoMs: view.leaderSilentMs,
    endEpoch: epoch,
    appliedOffset: highWatermark,
    voters: members.filter((one) => one.isVoter).map((one) => ({ id: one.id })),
    replicas: followers.map(({ lag = 0, ...one }) => ({
      id: one.id,
      directoryId: one.directoryId,
      voter: one.isVoter,
      endOffset: endOffset - lag,
      lag,
      lastFetchAgoMs: one.silentMs,
      lastCaughtUpAgoMs: one.caughtUpAgoMs,
    })),
  }
}
