import type { NodeId } from '@quorate/raft'
import { check } from '../checks/violation.ts'
import type { Application, ApplicationOptions } from '../cluster/application.ts'
import { messageFaults } from '../faults/message-faults.ts'
import type { ScenarioOptions } from '../scenario/scenario.ts'
import { swarm, type SwarmConfiguration } from '../scenario/swarm.ts'
import { CommittedChanges } from '../store/committed-changes.ts'
import { die, failTogether, hang, overflow, returnOnAbort } from './faults.ts'
import { Operator } from './operator.ts'
import { type ForcedPlan, planOf } from './plan.ts'
import { TaskModel } from './task-model.ts'
import { type Shared, Worker } from './worker.ts'

function application(options: ApplicationOptions, forced?: ForcedPlan): Application {
  const { monitor, random, seed } = options
  const plan = planOf(seed, random, forced)
  const model = new TaskModel(plan, monitor)
  const committed = new CommittedChanges(monitor.reach, (change) => model.onCommitted(change))
  const shared: Shared = {
    ...options,
    plan,
    model,
    committed,
    answered: new Set(),
    behaviour: () => Promise.resolve('work'),
  }
  const workers = new Map<NodeId, Worker>()
  return {
    start(host) {
      const worker = new Worker(host, shared)
      workers.set(host.node.id, worker)
      return worker
    },
    openClient() {
      throw new Error('only the operator writes')
    },
    async play(stage) {
      const operator = new Operator(shared, stage, workers)
      const isHeld = await stage.run(60_000, () => operator.holder !== undefined)
      check(isHeld, 'a healed majority makes progress', () => 'no process takes the consumer')
      for (const fault of plan.overflows
        ? [overflow]
        : random.shuffled([returnOnAbort, hang, die, failTogether])) {
        await fault(operator)
        await operator.end()
      }
    },
  }
}

/** Three voters with exact clocks on a sound network. Long fetches keep idle minutes cheap. */
function configure(seed: number): SwarmConfiguration {
  const electionTimeoutMs = 1_000
  return {
    ...swarm(seed),
    profile: 'parted',
    electionTimeoutMs,
    losesMajority: false,
    crashes: { after: 'anything', rate: 0, snapshotRate: 0, absenceMs: 0 },
    cluster: {
      seed: seed + 1,
      voters: 3,
      observers: 0,
      namesDirectories: true,
      tuning: { electionTimeoutMs, fetchTimeoutMs: 3_000, fetchMaxWaitMs: 1_000 },
      network: messageFaults({ minDelayMs: 0.1, maxDelayMs: 5 }),
      disk: { minSyncMs: 0.05, maxSyncMs: 5 },
      minClockRate: 1,
      clocks: 'between',
      snapshotPaddingBytes: 0,
    },
  }
}

/** One consumer on three stores, whose handler has one fault after another. */
export const handlers: ScenarioOptions = { application, configure }

/** {@link handlers} with a consumer that the seed does not choose. */
export function handlersWith(forced: ForcedPlan): ScenarioOptions {
  return { application: (options) => application(options, forced), configure }
}
