import type { PlantedBug } from '../planted-bug.ts'

/** Bugs in a store's commands, sessions and multi-batch transactions. */
export const storeBugs: readonly PlantedBug[] = [
  {
    name: 'forgets which commands its store has executed',
    package: 'store',
    edits: [
      {
        file: 'assembly/request-handler.ts',
        find: 'const known = replica.sessions.recall(request.session, request.sequence)',
        replace: "const known = { kind: 'new' }",
      },
    ],
  },
  {
    name: 'executes a command again while it is in flight',
    package: 'store',
    edits: [
      {
        file: 'node/leader/pending-commands.ts',
        find: 'const known = this.#replies.recall(session, sequence)',
        replace:
          "let known = this.#replies.recall(session, sequence); if (known.kind === 'answered') known = { kind: 'new' }",
      },
    ],
  },
  {
    name: 'answers a command before it is committed',
    package: 'store',
    edits: [
      {
        file: 'node/leader/command-executor.ts',
        find: 'if (!again && isOfSession(request)) {',
        replace:
          'if (!again) this.#pending.reply(waiting, waiting.outcome)\n      if (!again && isOfSession(request)) {',
      },
    ],
  },
  {
    name: 'loses the deletions of a disk table in a merge',
    package: 'store',
    edits: [
      {
        file: 'disk-tables/table-stack.ts',
        find: '(valueStart < end || finders.some((has) => has(entry)))',
        replace: 'valueStart < end',
      },
    ],
  },
  {
    name: 'takes a checkpoint without the changes of its disk tables',
    package: 'store',
    edits: [
      {
        file: 'disk-tables/table-stack.ts',
        find: '(frozen === undefined ? [] : [entriesOf(frozen)])',
        replace: '(frozen?.size > 3 ? [entriesOf(frozen)] : [])',
      },
    ],
  },
  {
    name: 'keeps half of a transaction after its leader is lost',
    package: 'store',
    edits: [
      { file: 'node/replica/replica.ts', find: 'if (!batch.continues) this.#unfinished = []', replace: '' },
    ],
  },
  {
    name: 'leaves an unfinished transaction out of snapshots',
    package: 'store',
    edits: [
      {
        file: 'node/replica/replica.ts',
        find: 'unfinished: this.#unfinished,',
        replace: 'unfinished: [],',
      },
    ],
  },
  {
    name: 'treats its own image as the latest',
    package: 'store',
    edits: [
      {
        file: 'node/read-barrier.ts',
        find: 'return await ordering.confirm({ signal: either.signal })',
        replace: 'return',
      },
    ],
  },
  {
    name: 'forgets the command results of other leaders',
    package: 'store',
    edits: [
      {
        file: 'node/replica/replica.ts',
        find: 'own?.executed?.answered ?? batch.answered',
        replace: 'own?.executed?.answered ?? []',
      },
    ],
  },
  {
    name: 'repeats part of a run after an election',
    package: 'store',
    edits: [
      {
        file: 'node/replica/replica.ts',
        find: 'own?.executed?.answered ?? batch.answered',
        replace:
          'own?.executed?.answered ?? batch.answered.filter((each, i, all) => each.session.id !== all[i - 1]?.session.id)',
      },
    ],
  },
  {
    name: 'leaves command results out of snapshots',
    package: 'store',
    edits: [
      {
        file: 'node/replica/replica.ts',
        find: 'sessions: this.#sessions,',
        replace: 'sessions: new Sessions(),',
      },
    ],
  },
  {
    name: 'treats a refused batch as sent',
    package: 'store',
    edits: [
      {
        file: 'node/leader/sent-batches.ts',
        find: 'if (!this.#options.ordering.append(this.#bytes.written())) return false',
        replace: 'this.#options.ordering.append(this.#bytes.written())',
      },
    ],
  },
  {
    name: 'forgets the definitions of other members when it loads a snapshot',
    package: 'store',
    edits: [
      {
        file: 'node/replica/replica.ts',
        find: 'this.#folded = { state, last, memberSchemas }\n    this.#sessions',
        replace: 'this.#folded = { state, last, memberSchemas: new Map() }\n    this.#sessions',
      },
    ],
  },
]
