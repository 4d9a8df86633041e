import type { Edit, PlantedBug } from '../planted-bug.ts'

const bug = (name: string, ...edits: readonly Edit[]): PlantedBug => ({
  name: `records: ${name}`,
  package: 'broker',
  application: 'records',
  edits,
})

/** One that only the seeds with swapped disks find. */
const diskBug = (name: string, edit: Edit): PlantedBug => ({ ...bug(name, edit), application: 'volumes' })

const leaderState = 'records/partition/leader-state.ts'
const replicaLog = 'records/replicas/replica-log.ts'

/** Bugs in the replication of records. */
export const recordBugs: readonly PlantedBug[] = [
  bug('acknowledges acks=all before the high watermark', {
    file: 'records/replicas/append.ts',
    find: 'log.highWatermark >= endOffset',
    replace: 'true',
  }),
  bug(
    'acknowledges an append that a full disk rolled back',
    {
      file: 'records/replicas/append.ts',
      find: 'const { baseOffset, rollbacks } = position',
      replace: 'let { baseOffset, rollbacks } = position',
    },
    {
      file: 'records/replicas/append.ts',
      find: '    isDurable ||=',
      replace: '    rollbacks = log.rollbacks\n    isDurable ||=',
    },
  ),
  bug('starts on an image from before its registration', {
    file: 'lifecycle/lifecycle-driver.ts',
    find: '!hasRegistration(store.image, registration, brokerEpoch)',
    replace: 'false',
  }),
  bug('serves consumers above the high watermark', {
    file: 'records/replicas/reading.ts',
    find: "upTo === 'log-end'",
    replace: 'true',
  }),
  {
    ...bug('forgets a due partition for which a response had no room', {
      file: 'fetch-sessions/fetch-session.ts',
      find: 'partition.hasChanged || partition.fetchOffset < limit',
      replace: 'partition.hasChanged',
    }),
    package: 'kafka',
  },
  {
    ...bug('forgets a partition of a session once it is up to date', {
      file: 'fetch-sessions/session-feed.ts',
      find: 'partition.follow(find(position))',
      replace: '',
    }),
    package: 'kafka',
  },
  bug('commits below min.insync.replicas', {
    file: leaderState,
    find: 'if (isUnderMinIsr) return proposal',
    replace: '',
  }),
  bug('assumes an ISR shrink before it is committed', {
    file: leaderState,
    find: 'if (this.#isAwaited(brokerId, follower, facts))',
    replace: 'if (this.#isAwaited(brokerId, follower, facts) && this.#isKeepingUp(follower, facts))',
  }),
  bug(
    'adds a follower to the ISR that has not caught up',
    {
      file: leaderState,
      find: 'follower.endOffset >= committed && ',
      replace: '',
    },
    {
      file: leaderState,
      find: 'follower.mustCatchUp = true',
      replace: 'follower.caughtUpMs = Infinity',
    },
  ),
  bug('ignores leader epochs when it compares logs', {
    file: 'records/partition/divergence.ts',
    find: 'if (lastFetchedEpoch < 0)',
    replace: 'if (lastFetchedEpoch < 0 || fetchOffset <= leader.endOffset)',
  }),
  bug('truncates a follower to its high watermark', {
    file: 'records/replication/apply-answer.ts',
    find: 'log.truncate(offset)',
    replace: 'log.truncate(Math.min(offset, log.highWatermark))',
  }),
  bug('counts the position of a diverging follower', {
    file: 'records/replication/fetch-session.ts',
    find: 'if (diverging === undefined) {',
    replace: '{',
  }),
  bug('keeps producer state after a truncation', {
    file: replicaLog,
    find: 'this.producers.before(from)',
    replace: 'this.producers.before(Infinity)',
  }),
  bug('does not replay producer state at a restart', {
    file: 'records/replicas/derived-state.ts',
    find: 'log.scan(from, log.endOffset)',
    replace: '[]',
  }),
  bug('accepts an unknown producer at any sequence', {
    file: 'records/partition/producer-states.ts',
    find: 'this.#challenge(batch)',
    replace: 'undefined',
  }),
  bug('reports a wiped disk as intact', {
    file: 'records/storage/ownership.ts',
    find: 'return { isIntact: isIntact && isKept, disk }',
    replace: 'return { isIntact: true, disk: { ...disk, replaces: undefined } }',
  }),
  diskBug('ignores the recorded stamp', {
    file: 'stamps/stamps.ts',
    find: 'if (last === undefined) return false',
    replace: 'return false',
  }),
  diskBug('records a stamp before it is durable', {
    file: 'stamps/stamper.ts',
    find: 'await this.#write(history)',
    replace: 'this.#write(history).catch(() => undefined)',
  }),
  {
    ...diskBug('elects a replica on new storage', {
      file: 'operations/partitions/waiting.ts',
      find: 'if (awaitedDisks(view, partition).length > 0) return []',
      replace: '',
    }),
    package: 'controller',
  },
  bug('does not report the replicas that a discarded write has touched', {
    file: 'records/failures/discarded-write.ts',
    find: 'touched.size === 0',
    replace: 'true',
  }),
  {
    ...bug('removes fenced brokers from the ISR one by one', {
      file: 'operations/brokers/sweep.ts',
      find: '!isHandingOver',
      replace: 'false',
    }),
    package: 'controller',
  },
  {
    ...bug('elects an unfinished copy when the original replicas are unregistered', {
      file: 'operations/partitions/waiting.ts',
      find: 'if (hasOnlyUnfinishedCopies(partition, rules)) return []',
      replace: '',
    }),
    package: 'controller',
  },
  {
    ...bug('the balancer lowers a replication factor', {
      file: 'operations/balancer/driver/dispatch.ts',
      find: 'startMove(tx, partition, next,',
      replace: 'startMove(tx, partition, next.filter((id) => id === receiver || partition.isr.includes(id)),',
    }),
    package: 'controller',
  },
  {
    ...bug('the balancer keeps the row of a finished move', {
      file: 'operations/partitions/own-moves.ts',
      find: 'ownMoves.delete(tx, moveKey(move))',
      replace: '',
    }),
    package: 'controller',
  },
  bug('compacts away the last record of a key', {
    file: 'records/cleanup/compaction.ts',
    find: 'offset < (this.#latest',
    replace: 'offset <= (this.#latest',
  }),
]
