import type { PlantedBug } from '../planted-bug.ts'

/** Bugs in quorum identity and the persisted high watermark, which show when disks are lost. */
export const quorumBugs: readonly PlantedBug[] = [
  {
    name: 'bootstraps a quorum before all bootstrap voters have responded',
    edits: [
      {
        file: 'core/election/bootstrap.ts',
        find: 'replica.now < replica.bootstrapMs',
        replace: 'replica.now < 0',
      },
    ],
  },
  {
    name: 'waits for a bootstrap voter from its own start',
    edits: [
      {
        file: 'core/role-machine.ts',
        find: 'replica.beginWith(voters)',
        replace:
          'replica.beginWith(voters)\n    replica.bootstrapMs = replica.now + 10 * replica.config.electionTimeoutMs',
      },
      { file: 'core/election/candidacy.ts', find: 'if (isCutOff)', replace: 'if (false)' },
    ],
  },
  {
    name: 'waits for a bootstrap voter while it is cut off',
    edits: [{ file: 'core/election/candidacy.ts', find: 'if (isCutOff)', replace: 'if (false)' }],
  },
  {
    name: 'starts an election with an empty log although it met a quorum',
    edits: [
      {
        file: 'core/quorum-membership.ts',
        find: 'replica.joinQuorum(quorumId)',
        replace: 'if (quorumId.length === 0) replica.joinQuorum(quorumId)',
      },
    ],
  },
  {
    name: 'follows the leader of another quorum',
    edits: [
      {
        file: 'core/quorum-membership.ts',
        find: 'return own !== undefined && request.quorumId !== undefined && request.quorumId !== own',
        replace: 'return own === request.quorumId && own === null',
      },
    ],
  },
  {
    name: 'follows the leader of another quorum, and truncates committed records',
    edits: [
      {
        file: 'core/quorum-membership.ts',
        find: 'return own !== undefined && request.quorumId !== undefined && request.quorumId !== own',
        replace: 'return own === request.quorumId && own === null',
      },
      {
        file: 'core/follower/fatal-responses.ts',
        find: 'if (isCommittedLost(replica, response))',
        replace: 'if (isCommittedLost(replica, response) && replica.now < 0)',
      },
      {
        file: 'core/state/replica.ts',
        find: "assertInvariant(endOffset >= this.#highWatermark, 'committed records are never truncated')",
        replace: '',
      },
    ],
  },
  {
    name: 'forgets at restart what was committed',
    edits: [
      {
        file: 'core/state/replica.ts',
        find: 'const committedEnd = start.hardState?.highWatermark ?? 0',
        replace: 'const committedEnd = 0',
      },
    ],
  },
  {
    name: 'forgets at restart that its log is a prefix',
    edits: [
      {
        file: 'core/state/replica.ts',
        find: 'this.reportedHighWatermark = this.log.endOffset + 1',
        replace: '',
      },
    ],
  },
  {
    name: 'does not persist the high watermark',
    edits: [
      {
        file: 'core/state/replica.ts',
        find: "this.#isHardStateNew = true\n    this.outbox.emit({ type: 'commit'",
        replace: "this.outbox.emit({ type: 'commit'",
      },
    ],
  },
]
