import type { PlantedBug } from '../planted-bug.ts'

/** Bugs in epochs, votes and leadership. */
export const electionBugs: readonly PlantedBug[] = [
  {
    name: 'votes twice in an epoch',
    edits: [
      {
        file: 'core/election/votes.ts',
        find: 'return vote.id === request.candidateId && vote.directoryId === request.candidateDirectoryId',
        replace: 'return true',
      },
    ],
  },
  {
    name: 'forgets its vote at restart',
    edits: [
      {
        file: 'core/state/replica.ts',
        find: 'this.#vote = start.hardState?.epoch === this.#epoch ? start.hardState.vote : undefined',
        replace: 'this.#vote = undefined',
      },
    ],
  },
  {
    name: 'forgets its epoch at restart',
    edits: [
      {
        file: 'core/state/replica.ts',
        find: 'this.#epoch = Math.max(start.hardState?.epoch ?? 0, this.log.lastEpoch)',
        replace: 'this.#epoch = this.log.lastEpoch',
      },
    ],
  },
  {
    name: 'answers a vote before it is durable',
    edits: [
      {
        file: 'core/state/outbox.ts',
        find: "this.#effects.push({ type: 'reply', requestId, response, after: this.hardStateWrite })",
        replace: "this.#effects.push({ type: 'reply', requestId, response, after: 0 })",
      },
    ],
  },
  {
    name: 'counts its own vote before it is durable',
    edits: [
      {
        file: 'core/election/candidacy.ts',
        find: "const ownVoteCounts = role.name === 'prospective' || replica.isHardStateDurable",
        replace: 'const ownVoteCounts = true',
      },
    ],
  },
  {
    name: 'loses the vote of a write that carries batches too',
    edits: [
      {
        file: 'driver/storage/write-merger.ts',
        find: '...(hardState === undefined ? {} : { hardState }),',
        replace: '...(hardState === undefined || batches.length > 0 ? {} : { hardState }),',
      },
    ],
  },
  {
    name: 'votes for a log that is behind',
    edits: [
      {
        file: 'core/state/log-view.ts',
        find: 'return lastEpoch > this.lastEpoch || (lastEpoch === this.lastEpoch && endOffset >= this.#endOffset)',
        replace: 'return lastEpoch >= this.lastEpoch',
      },
    ],
  },
  {
    name: 'leads the same epoch again after a restart',
    edits: [
      {
        file: 'core/role-machine.ts',
        find: 'this.#role = enterUnattached(replica, waitMs)',
        replace:
          'this.#role = replica.vote?.id === replica.config.id && replica.epoch === replica.log.lastEpoch\n      ? enterLeader(replica, [replica.config.id]) : enterUnattached(replica, waitMs)',
      },
    ],
  },
  {
    name: 'keeps leading without a quorum',
    edits: [
      {
        file: 'core/leader/leader.ts',
        find: "if (replica.now >= role.checkQuorumMs && !extendQuorum(replica, role)) return { to: 'resigned' }",
        replace:
          'if (replica.now >= role.checkQuorumMs) role.checkQuorumMs = extendQuorum(replica, role) ? role.checkQuorumMs : Infinity',
      },
    ],
  },
  {
    name: 'keeps leading while its disk stalls',
    edits: [
      {
        file: 'core/leader/leader.ts',
        find: 'role.diskStallMs = replica.now + replica.config.diskStallTimeoutMs',
        replace: 'role.diskStallMs = Infinity',
      },
    ],
  },
  {
    name: 'starts an election without a pre-vote',
    edits: [
      {
        file: 'core/role-machine.ts',
        find: 'return enterProspective(replica, transition.lostLeaderId)',
        replace: 'return enterProspective === undefined ? this.#role : enterCandidate(replica)',
      },
    ],
  },
  {
    name: 'grants pre-votes against a leader it hears',
    edits: [
      {
        file: 'core/election/votes.ts',
        find: '!hearsLeader(replica, role) &&',
        replace: "(hearsLeader(replica, role) || true) && role.name !== 'leader' &&",
      },
    ],
  },
  {
    name: 'refuses pre-votes for a leader it has lost',
    edits: [
      {
        file: 'core/election/candidacy.ts',
        find: ', inDoubt: true }',
        replace: ' }',
      },
    ],
  },
  {
    name: 'gives the target of a transfer no head start',
    edits: [
      {
        file: 'core/leader/resignation.ts',
        find: 'hasTarget ? [target] : successors',
        replace: 'hasTarget ? [target, ...successors.filter((other) => other !== target)] : successors',
      },
      { file: 'core/election/head-start.ts', find: 'now + config.electionTimeoutMs / 2', replace: 'now' },
    ],
  },
  {
    name: 'counts pre-votes as votes',
    edits: [{ file: 'core/election/candidacy.ts', find: 'if (!isThisElection) return', replace: '' }],
  },
]
