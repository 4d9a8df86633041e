import type { Logger } from '@quorate/base'
import { finalBatch } from '../protocol/batch-codec.ts'
import type { Follower, OrderedBatch } from '../protocol/ordering.ts'
import type { EventHistory } from '../node/event-history.ts'
import type { Observer } from '../node/metrics/observer.ts'
import type { StoreMeter } from '../node/metrics/store-meter.ts'
import type { Mover } from './mover.ts'
import type { Replica } from '../node/replica/replica.ts'
import type { TypeGuard } from '../node/schema/type-guard.ts'
import type { NodeTables } from '../node/tables/node-tables.ts'
import type { Milestones } from '../node/watch/milestones.ts'
import type { Purges } from '../node/purge/purges.ts'
import { formerIdsOf } from '../state-machine/system/former-ids.ts'

/** The parts of a node that follow its log. */
export interface FollowingParts extends Required<Pick<Follower, 'leadership' | 'shouldLead'>> {
  readonly replica: Replica
  readonly tables: NodeTables
  readonly milestones: Milestones
  readonly history: EventHistory
  readonly purges: Purges
  readonly types: Pick<TypeGuard, 'isInDoubt'>
  readonly mover: Mover
  readonly observer: Observer
  readonly meter: StoreMeter | undefined
  readonly logger: Logger
}

/** Passes the batches and snapshots of the log backend to the parts of a node. */
export function followerOf(parts: FollowingParts): Follower {
  const {
    replica,
    tables,
    milestones,
    history,
    purges,
    mover,
    observer,
    meter,
    logger,
    leadership,
    shouldLead,
  } = parts
  const { store } = tables
  const fold = (batches: readonly OrderedBatch[]): readonly OrderedBatch[] =>
    meter === undefined ? replica.apply(batches) : meter.timeFold(() => replica.apply(batches))
  const loaded = (): void => {
    tables.changed()
    history.loaded()
    purges.local?.changed()
  }
  return {
    logger,
    ...(store && {
      resume: async (isUsable) => {
        const point = await store.resume(isUsable)
        if (point !== undefined) loaded()
        return point
      },
      ready: () => store.ready(),
    }),
    apply: (batches) => {
      milestones.pass(batches, replica)
      const decoded = store === undefined ? fold(batches) : store.applying(() => fold(batches))
      tables.changed()
      history.applied(decoded)
      purges.local?.changed()
      mover.applied(batches)
    },
    retainFrom: () => history.retainFrom(),
    pendingPurge: () => replica.purge?.next?.position,
    hasMoved: () => replica.folded.last.id === finalBatch,
    formerIds: () => formerIdsOf(replica.folded.state),
    shouldLead,
    canSnapshot: () => replica.canSnapshot && !parts.types.isInDoubt,
    snapshot: () => {
      const pieces = purges.measured(replica.snapshot())
      observer.snapshotBegan(replica.folded)
      return store === undefined ? pieces : store.checkpointedBefore(pieces)
    },
    snapshotMade: () => observer.snapshotMade(),
    load: async (contents) => {
      if (store !== undefined) await store.open()
      await replica.load(purges.measured(contents))
      store?.loaded()
      loaded()
    },
    leadership,
  }
}
