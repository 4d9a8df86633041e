import type { PlantedBug } from '../planted-bug.ts'

/** Bugs in quorum identity and the persisted high watermark, which show when disks are lost. */
export const quorumBugs: readonly PlantedBug[] = [
  {
    name: 'bootstraps a quorum with a majority',
    edits: [
      {
        file: 'core/election/candidacy.ts',
        find: 'if (votersFor.length === voters.length) return true',
        replace:
          'if (votersFor.length >= (bootstraps(replica) ? majority(voters) : voters.length)) return true',
      },
    ],
  },
  {
    name: 'counts the vote of a voter whose directory is unknown',
    edits: [
      {
        file: 'core/election/candidacy.ts',
        find: 'voter === self || voter.directoryId !== undefined',
        replace: 'voter === self || true',
      },
    ],
  },
  {
    name: 'leaves the directories out of the first record',
    edits: [
      {
        file: 'core/election/candidacy.ts',
        find: 'replica.firstDirectories.set(voter, response.directoryId)',
        replace: 'replica.firstDirectories.clear()',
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
