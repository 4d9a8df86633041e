import type { PlantedBug } from '../planted-bug.ts'

/** Bugs in delivery to the state machine and in proposal outcomes. */
export const proposalBugs: readonly PlantedBug[] = [
  {
    name: 'applies what is committed twice',
    edits: [
      {
        file: 'driver/state-machine/delivery.ts',
        find: '!this.#isStopped && !this.isReplacing && this.appliedOffset === from',
        replace: '!this.#isStopped',
      },
      {
        file: 'driver/state-machine/delivery.ts',
        find: 'const from = this.appliedOffset',
        replace: 'const from = this.appliedOffset\n    this.#isBusy = false',
      },
      {
        file: 'driver/state-machine/delivery.ts',
        find: 'this.#read[0]?.baseOffset !== this.appliedOffset',
        replace: 'this.#read.length === 0',
      },
    ],
  },
  {
    name: 'reports leadership before earlier records are applied',
    edits: [
      {
        file: 'driver/state-machine/delivery.ts',
        find: 'if (news.epochStart !== undefined && this.appliedOffset <= news.epochStart) return',
        replace: '',
      },
    ],
  },
  {
    name: 'reports a proposal as rejected after a leader change',
    edits: [
      {
        file: 'driver/proposals/outcomes.ts',
        find: "return unknown('leadership was lost before it was committed', position)",
        replace:
          "return { status: 'rejected', error: new RaftError('RAFT_OVERWRITTEN', 'planted', { ...position }) }",
      },
    ],
  },
  {
    name: 'reports a proposal as committed when it is on its own disk',
    edits: [
      {
        file: 'driver/proposals/outcomes.ts',
        find: 'if (baseOffset >= this.#appliedOffset) return undefined',
        replace: 'if (baseOffset >= this.#core.durableEndOffset) return undefined',
      },
    ],
  },
  {
    name: 'reports a proposal as committed when any batch is at its offset',
    edits: [
      {
        file: 'driver/proposals/outcomes.ts',
        find: 'if (committedEpoch === epoch) return',
        replace: 'if (committedEpoch >= epoch) return',
      },
    ],
  },
]
