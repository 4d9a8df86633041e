import type { PlantedBug } from '../planted-bug.ts'

/** Bugs in voter changes. */
export const voterBugs: readonly PlantedBug[] = [
  {
    name: 'counts a voter that it removed',
    edits: [
      {
        file: 'core/leader/high-watermark.ts',
        find: 'const { voters, self, log } = replica',
        replace:
          'const { self, log } = replica\n  const voters = replica.voterHistory.previous ?? replica.voters',
      },
    ],
  },
  {
    name: 'counts itself after it removed itself',
    edits: [
      {
        file: 'core/leader/high-watermark.ts',
        find: 'const { voters, self, log } = replica',
        replace:
          'const { log, self = { id: replica.config.id } } = replica\n  const voters = replica.isVoter ? replica.voters : [...replica.voters, self]',
      },
    ],
  },
  {
    name: 'changes two voters at once',
    edits: [
      {
        file: 'core/leader/voter-change.ts',
        find: "if (role.change !== undefined) return end(replica, changeId, 'in-progress')",
        replace: '',
      },
      {
        file: 'core/leader/voter-change.ts',
        find: 'const isCommitted = highWatermark > voterHistory.offset',
        replace: 'const isCommitted = true || voterHistory',
      },
    ],
  },
  {
    name: 'changes voters before it has committed in its own epoch',
    edits: [
      {
        file: 'core/leader/voter-change.ts',
        find: 'const ownEpochCommitted = highWatermark > role.epochStart',
        replace: 'const ownEpochCommitted = true',
      },
    ],
  },
  {
    name: 'counts what a voter acknowledges from another disk',
    edits: [
      {
        file: 'core/voters/quorum.ts',
        find: 'return known !== undefined && isDiskOf(voter, known) ? of(known) : none',
        replace: 'return known !== undefined ? of(known) : none',
      },
    ],
  },
  {
    name: 'votes under the identity of a lost disk',
    edits: [
      {
        file: 'core/requests.ts',
        find: '? !config.isJoiner\n    : request.voterDirectoryId === config.directoryId',
        replace: '? true\n    : true',
      },
      {
        file: 'core/election/votes.ts',
        find: 'return replica.isVoter || request.voterDirectoryId === replica.config.directoryId',
        replace: 'return true',
      },
    ],
  },
  {
    name: 'keeps the voters of a truncated record',
    edits: [
      {
        file: 'core/state/replica.ts',
        find: 'if (this.#voterHistory.truncate(endOffset)) this.#tellVoters()',
        replace: '',
      },
    ],
  },
  {
    name: 'forgets at restart which voters the log names',
    edits: [
      {
        file: 'driver/storage/load-voters.ts',
        find: 'if (named !== undefined) records.push(',
        replace: 'if (named !== undefined && records.length > 0) records.push(',
      },
    ],
  },
  {
    name: 'treats an empty disk as a voter because the options list its id',
    edits: [
      {
        file: 'options.ts',
        find: 'bootstrapVoters: joins ? [] : voters',
        replace: 'bootstrapVoters: voters',
      },
      { file: 'options.ts', find: 'isJoiner: joins', replace: 'isJoiner: false' },
    ],
  },
  {
    name: 'keeps leading after its removal is committed',
    edits: [
      {
        file: 'core/leader/voter-change.ts',
        find: 'return !replica.isVoter && replica.highWatermark > replica.voterHistory.offset',
        replace: 'return !replica.isVoter && false',
      },
    ],
  },
]
