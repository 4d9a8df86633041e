import type { PlantedBug } from '../planted-bug.ts'

/** Bugs in replication: sending, truncating, acknowledging and committing. */
export const replicationBugs: readonly PlantedBug[] = [
  {
    name: 'commits what it has only sent in a stream',
    edits: [
      {
        file: 'core/leader/high-watermark.ts',
        find: 'of: ({ endOffset }) => endOffset,',
        replace: 'of: ({ id, endOffset }) => Math.max(endOffset, role.streams.get(id)?.offset ?? 0),',
      },
    ],
  },
  {
    name: 'treats a write as durable before the sync',
    edits: [
      {
        file: 'driver/storage/log-storage.ts',
        find: 'this.#report(id, this.#log.write(write))',
        replace: '{\n      this.#report(id, Promise.resolve())\n      void this.#log.write(write)\n    }',
      },
    ],
  },
  {
    name: 'commits an earlier epoch by counting',
    edits: [
      {
        file: 'core/leader/high-watermark.ts',
        find: 'if (held > role.epochStart) replica.commit(held)',
        replace: 'if (held > replica.highWatermark) replica.commit(held)',
      },
    ],
  },
  {
    name: 'truncates one record too many',
    edits: [
      {
        file: 'core/state/replica.ts',
        find: "assertInvariant(endOffset >= this.#highWatermark, 'committed records are never truncated')\n    const id = this.#write({ truncateTo: endOffset })",
        replace: 'const id = this.#write({ truncateTo: Math.max(0, endOffset - 1) })',
      },
    ],
  },
  {
    name: 'counts observers as voters',
    edits: [
      {
        file: 'core/leader/high-watermark.ts',
        find: 'const { voters, self, log } = replica',
        replace:
          'const { log, self = { id: replica.config.id } } = replica\n  const voters = [...role.progress.values(), self]',
      },
    ],
  },
  {
    name: 'counts its own end before it is durable',
    edits: [
      {
        file: 'core/leader/high-watermark.ts',
        find: 'own: log.durableEndOffset',
        replace: 'own: log.endOffset',
      },
      {
        file: 'core/state/replica.ts',
        find: 'Math.min(highWatermark, this.log.durableEndOffset)',
        replace: 'Math.min(highWatermark, this.log.endOffset)',
      },
    ],
  },
  {
    name: 'acknowledges before it is durable',
    edits: [
      {
        file: 'core/follower/fetch-request.ts',
        find: 'const fetchOffset = replica.log.durableEndOffset',
        replace: 'const fetchOffset = replica.log.endOffset',
      },
      {
        file: 'core/follower/follower.ts',
        find: 'role.fetch === undefined && replica.log.isDurable && replica.now',
        replace: 'role.fetch === undefined && replica.now',
      },
    ],
  },
  {
    name: 'does not look for divergence',
    edits: [
      {
        file: 'core/leader/fetches.ts',
        find: 'if (divergingEpoch !== undefined) {',
        replace: 'if (divergingEpoch !== undefined && request.fetchOffset > replica.log.endOffset) {',
      },
    ],
  },
  {
    name: 'truncates to the leader’s offset without checking its own epochs',
    edits: [
      {
        file: 'core/state/log-view.ts',
        find: 'const common = own.epoch === epoch ? Math.min(endOffset, own.endOffset) : own.endOffset',
        replace: 'const common = endOffset',
      },
    ],
  },
  {
    name: 'accepts what an earlier leader sent',
    edits: [
      {
        file: 'core/follower/follower.ts',
        find: 'if (role.fetch !== correlationId) return\n  role.fetch = undefined\n  const fatal',
        replace: 'role.fetch = undefined\n  const fatal',
      },
    ],
  },
  {
    name: 'serves fetches of an earlier epoch',
    edits: [
      {
        file: 'core/requests.ts',
        find: "if (request.epoch < replica.epoch) return 'FENCED_LEADER_EPOCH'\n  if (request.epoch > replica.epoch)",
        replace: 'if (request.epoch > replica.epoch)',
      },
    ],
  },
  {
    name: 'serves what it read after it lost its epoch',
    edits: [
      {
        file: 'driver/peers/incoming-requests.ts',
        find: "const stillLeads = role === 'leader' && epoch === decided.epoch",
        replace: 'const stillLeads = true',
      },
    ],
  },
  {
    name: 'sends batches to a log whose last epoch it does not know',
    edits: [
      {
        file: 'core/state/log-view.ts',
        find: 'const matches = common.epoch === lastEpoch && endOffset <= common.endOffset',
        replace:
          'const matches = endOffset <= (common.epoch === lastEpoch ? common.endOffset : this.#endOffset)',
      },
    ],
  },
]
