import type { PlantedBug } from '../planted-bug.ts'

/** Bugs in linearizable reads and read leases. */
export const readBugs: readonly PlantedBug[] = [
  {
    name: 'serves reads without confirming its leadership',
    edits: [
      {
        file: 'core/leader/reads.ts',
        find: 'const confirmed = hasLease(replica, role) ? role.round : confirmedRound(replica, role)',
        replace:
          'const confirmed = hasLease(replica, role) ? role.round : Math.max(role.round, confirmedRound(replica, role))',
      },
    ],
  },
  {
    name: 'serves reads before it has committed in its own epoch',
    edits: [
      {
        file: 'core/leader/reads.ts',
        find: 'if (role.reads.length === 0 || replica.highWatermark <= role.epochStart) return',
        replace: 'if (role.reads.length === 0) return',
      },
    ],
  },
  {
    name: 'confirms a read with a spare fetch that was sent before it',
    edits: [
      {
        file: 'core/leader/reads.ts',
        find: 'of: ({ readRound }) => readRound,',
        replace: 'of: ({ id, readRound }) => Math.max(readRound, role.streams.get(id)?.readRound ?? 0),',
      },
    ],
  },
  {
    name: 'lets one of five voters confirm its own read',
    edits: [
      {
        file: 'core/leader/reads.ts',
        find: 'majority(replica.voters) <= 2',
        replace: 'majority(replica.voters) <= 3',
      },
      {
        file: 'driver/calls/linearizable-reads.ts',
        find: 'majority(voterHistory.voters) <= 2',
        replace: 'majority(voterHistory.voters) <= 3',
      },
    ],
  },
  {
    name: 'reads before it has applied the read index',
    edits: [
      {
        file: 'driver/raft-driver.ts',
        find: 'await delivery.applied(offset, signal)\n    return offset',
        replace: 'return offset',
      },
    ],
  },
  {
    name: 'votes during a read lease',
    edits: [
      {
        file: 'core/requests.ts',
        find: "if (request.type === 'vote' && isVotePromised(replica))",
        replace: 'if (Number(isVotePromised(replica)) > 1)',
      },
    ],
  },
  {
    name: 'ignores clock drift in a read lease',
    edits: [
      {
        file: 'core/leader/read-lease.ts',
        find: 'mark.sentMs + leaseMs / (1 + readLease.maxClockDriftRatio)',
        replace: 'mark.sentMs + leaseMs',
      },
    ],
  },
  {
    name: 'counts a lease from when the promise arrived',
    edits: [
      {
        file: 'core/leader/read-lease.ts',
        find: 'mark.sentMs + leaseMs / (1 + readLease.maxClockDriftRatio)',
        replace: 'replica.now + leaseMs / (1 + readLease.maxClockDriftRatio)',
      },
    ],
  },
  {
    name: 'forgets a read lease at restart',
    edits: [
      {
        file: 'core/role-machine.ts',
        find: 'if (replica.epoch > 0) extendVotePromise(replica)',
        replace: 'if (replica.epoch < 0) extendVotePromise(replica)',
      },
    ],
  },
  {
    name: 'treats a refused connection as the end of a lease',
    edits: [
      {
        file: 'core/follower/follower.ts',
        find: "if (reason === 'refused') onLeaderGone(",
        replace: "if (reason === 'refused') onLeaderGaveUp(",
      },
    ],
  },
]
