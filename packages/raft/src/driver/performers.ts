import { duplicateRemedy, rollbackRemedy } from '../core/warnings.ts'
import { RaftError } from '../errors.ts'
import type { NodeOptions } from '../options.ts'
import type { Performers } from './core-loop.ts'
import type { NodeParts } from './node-parts.ts'

/** Every effect of the core, and the part of the node that performs it. */
export function performersOf(parts: NodeParts, { id, logger }: NodeOptions): Performers {
  const { core, storage, requests, peers, delivery, snapshots, reads, transfer, voterChanges } = parts
  return {
    write: (effect) => {
      storage.write(effect)
      // Otherwise commits evict the cache.
      if (core.isSkipping) storage.evict(Infinity)
    },
    commit: ({ highWatermark }) => {
      storage.checkpointSoon()
      delivery.commit(highWatermark)
    },
    leadership: (effect) => {
      transfer.leads(effect.leaderId)
      parts.outcomes.leads(effect.epochStart === undefined ? undefined : effect.epoch)
      parts.handOver.leads(effect.epochStart !== undefined)
      parts.sessions.leads(effect)
      parts.quorumLog.leadership(effect)
      delivery.leadership(effect, effect.epochStart)
    },

    request: (effect) => {
      if (effect.request.type === 'fetch') parts.fitness.describe(effect.request)
      peers.request(effect)
    },
    reply: ({ requestId, response }) => requests.answer(requestId, response),
    'reply-batches': (effect) => requests.answerWithBatches(effect),
    voters: ({ voters }) => voters.forEach((voter) => peers.meet(voter)),

    'reply-chunk': (effect) => snapshots.answers.add(effect),
    'receive-snapshot': ({ snapshotId }) => snapshots.receive(snapshotId),
    'store-chunk': (effect) => snapshots.store(effect),
    'drop-received': () => snapshots.dropReceived(),
    'install-snapshot': (effect) => {
      storage.install(effect)
      if (effect.isDeferred === true) snapshots.defer()
      else snapshots.install(effect.snapshot)
    },
    'load-snapshot': ({ snapshot }) => snapshots.install(snapshot),

    'read-index': ({ readId, offset }) => reads.succeeded(readId, offset),
    'read-failed': ({ readId }) => reads.failed(readId),
    'transfer-taken-back': ({ to }) => transfer.failed(`node ${to} did not catch up in time`),
    'voter-change': ({ changeId, outcome }) => voterChanges.settle(changeId, outcome),
    'committed-lost': ({ leaderId, highWatermark }) => {
      const message = `node ${leaderId} leads without records that this node has committed (before offset ${highWatermark}); this node stops to preserve them, so keep its directory`
      parts.loop.fail(new RaftError('RAFT_COMMITTED_LOST', message, { leaderId, highWatermark }))
    },
    'voter-refused': ({ leaderId, reason }) => {
      const [code, why] =
        reason === 'DUPLICATE_PROCESS'
          ? ([
              'RAFT_DUPLICATE_PROCESS',
              `another process runs on a copy of this directory: ${duplicateRemedy}`,
            ] as const)
          : ([
              'RAFT_VOTER_ROLLED_BACK',
              `this directory has lost records that it had stored, probably because it was restored from a copy: ${rollbackRemedy}`,
            ] as const)
      parts.loop.fail(new RaftError(code, `leader ${leaderId} refuses voter ${id}: ${why}`, { leaderId }))
    },
    warning: (effect) => parts.warnings.add(effect),
    'disk-stalled': () => logger.warn({ epoch: core.epoch, reason: 'disk-stalled' }, 'resigning leadership'),
  }
}
