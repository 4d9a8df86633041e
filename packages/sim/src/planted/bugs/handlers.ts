import { type PlantedBug, storeBug } from '../planted-bug.ts'

/** It is searched for in the part of `--store` that has only faults of handlers. */
function bug(name: string, file: string, find: string, replace: string): PlantedBug {
  return {
    ...storeBug(`handlers: ${name}`, `features/consumers/client/${file}`, find, replace),
    application: 'handlers',
  }
}

const stallEndsTerm = bug(
  'a hung call aborts the other calls',
  'attempts.ts',
  'isScheduled || term.end()',
  'term.end()',
)

/** Bugs in what follows when a consumer's handler hangs, gives up, fails or ends its process. */
export const handlerBugs: readonly PlantedBug[] = [
  bug(
    'a return after an abort counts as a success',
    'handler-call.ts',
    'this.#isInterrupted = this.#signal?.aborted === true',
    '',
  ),
  stallEndsTerm,
  {
    ...stallEndsTerm,
    name: 'handlers: a hung call goes first in each new term',
    edits: [
      ...stallEndsTerm.edits,
      {
        file: 'features/consumers/client/consumer-runner.ts',
        find: 'own.term.startedAt !== term.startedAt',
        replace: 'true',
      },
    ],
  },
  bug(
    'an outage uses up the retries of all events',
    'breaker.ts',
    'if (this.#failing.size < failingEvents) return open',
    'return open',
  ),
  bug(
    'a deadly event is delivered without limit',
    'attempts.ts',
    'trial.takeDeaths(own.offset) >= maxDeaths',
    'false',
  ),
  bug(
    'a pause that a failure caused is not a problem',
    'failing-events.ts',
    'row!.holder === pausedHolder && row!.isPausedByFailure === true',
    'false',
  ),
  bug(
    'the limit of parked events is not a problem',
    'failing-events.ts',
    'if (row!.isFull === true) yield endedFull(name)',
    '',
  ),
]
