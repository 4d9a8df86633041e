import type { Logger } from '@quorate/base'
import type { Follower } from '../protocol/ordering.ts'
import type { EventHistory } from './events/event-history.ts'
import type { Observer } from './metrics/observer.ts'
import type { StoreMeter } from './metrics/store-meter.ts'
import type { Mover } from './mover.ts'
import type { Replica } from './replica/replica.ts'
import type { Milestones } from './watch/milestones.ts'

/** The parts of a node that follow its log. */
export interface FollowingParts extends Pick<Follower, 'leadership'> {
  readonly replica: Replica
  readonly milestones: Milestones
  readonly history: EventHistory
  readonly mover: Mover
  readonly observer: Observer
  readonly meter: StoreMeter | undefined
  readonly logger: Logger
}

/** Passes the batches and snapshots of the log backend to the parts of a node. */
export function followerOf(parts: FollowingParts): Follower {
  const { replica, milestones, history, mover, observer, meter, logger, leadership } = parts
  return {
    logger,
    apply: (batches) => {
      milestones.pass(batches, replica)
      if (meter === undefined) replica.apply(batches)
      else meter.timeFold(() => replica.apply(batches))
      history.applied(batches)
      mover.applied(batches)
    },
    retainFrom: () => history.retainFrom(),
    pendingPurge: () => replica.purge?.next?.position,
    excludesOlderReleases: () => replica.history?.generations !== undefined,
    shouldLead: () => history.indexer?.failure === undefined && history.disk?.isFull !== true,
    snapshot: () => {
      observer.snapshotBegan(replica.folded)
      return history.purges.measured(replica.snapshot())
    },
    snapshotMade: () => observer.snapshotMade(),
    load: (contents) => replica.load(contents).then(() => history.loaded()),
    leadership,
  }
}
