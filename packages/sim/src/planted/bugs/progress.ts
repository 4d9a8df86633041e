import { type PlantedBug, storeBug } from '../planted-bug.ts'

/** Bugs that lose nothing, but stop the work or raise a false alarm. */
export const progressBugs: readonly PlantedBug[] = [
  {
    name: 'progress: keeps a silent connection',
    package: 'transport',
    edits: [{ file: 'rpc/silence-watch.ts', find: 'responses() === before', replace: 'false' }],
  },
  {
    name: 'progress: stays the leader although it applies nothing',
    edits: [{ file: 'driver/calls/hand-over.ts', find: 'isBehind && this.#wasBehind', replace: 'false' }],
  },
  {
    name: 'progress: fetches pieces of a fixed size',
    edits: [
      {
        file: 'driver/peers/paced-fetches.ts',
        find: 'return this.#pace.maxBytes',
        replace: 'return Math.min(this.#options.maxPayloadBytes, 1_048_576)',
      },
    ],
  },
  storeBug(
    'progress: leaves a change of tags open after a rollback',
    'node/rewrite/next-upkeep.ts',
    "isStuck && retagging !== 'maybe'",
    'false',
  ),
  storeBug(
    'progress: reports a deleted snapshot as damaged',
    'backends/raft/log-scrubber.ts',
    "errorCode(error) !== 'LOG_SNAPSHOT_NOT_FOUND'",
    'true',
  ),
  storeBug(
    'progress: does not report an absent voter',
    'backends/raft/quorum-health.ts',
    'if (trouble !== undefined) yield trouble',
    '',
  ),
]
