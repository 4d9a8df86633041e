import { guardedMetrics } from '@quorate/base/internal'
import { Core } from '../core/core.ts'
import type { NodeOptions } from '../options.ts'
import { HandOver } from './calls/hand-over.ts'
import { LeadershipTransfer } from './calls/leadership-transfer.ts'
import { LinearizableReads } from './calls/linearizable-reads.ts'
import { VoterChanges } from './calls/voter-changes.ts'
import { CoreLoop } from './core-loop.ts'
import { NodeMeter } from './node-meter.ts'
import { IncomingRequests } from './peers/incoming-requests.ts'
import { Peers } from './peers/peers.ts'
import { QuorumLog } from './peers/quorum-log.ts'
import { Outcomes } from './proposals/outcomes.ts'
import { Proposer } from './proposals/proposer.ts'
import { Sessions } from './sessions/sessions.ts'
import { NodeSnapshots } from './snapshots/node-snapshots.ts'
import { nameOf } from './snapshots/stored-snapshots.ts'
import { Delivery } from './state-machine/delivery.ts'
import { Fitness } from './state-machine/fitness.ts'
import { LogStorage } from './storage/log-storage.ts'
import { type StartPoint, wasSkipping } from './storage/start-point.ts'
import { WarningLog } from './warning-log.ts'

/** The parts of a node. Calls go from them to the loop and its core, effects from the loop to them. */
export type NodeParts = ReturnType<typeof makeParts>

/** Creates the parts of a node that begins at `start`. Nothing happens before its loop is started. */
export function makeParts(options: NodeOptions, start: StartPoint, onFailed: (error: Error) => void) {
  const { clock, random, logger, log } = options
  const [newest] = start.snapshots
  const [snapshot, isDeferred] = [
    newest && nameOf(newest),
    options.skipsRetainedLog === true && wasSkipping(log, start),
  ]
  const { hardState } = log
  const acceptsAbstention = (): boolean => log.abstentionWrite === log.write
  const core = new Core(
    { config: options, hardState, acceptsAbstention, log: start.log, snapshot, isDeferred, random },
    { now: clock.now(), wallTime: clock.wallTime() },
  )
  const metrics = options.metrics && guardedMetrics(options.metrics, logger)
  const meter = metrics && new NodeMeter(metrics, core, clock)
  const loop = new CoreLoop({ core, options, meter, onFailed })
  const storage = new LogStorage(options, loop, meter, start.log.endOffset)
  const warnings = new WarningLog(logger, clock, meter)
  const transfer = new LeadershipTransfer(options, loop)
  const quorumLog = new QuorumLog(options, loop)
  const peers = new Peers(options, loop, quorumLog, warnings)
  const outcomes = new Outcomes(clock, options.outcomeTimeoutMs, core)
  const sessions = new Sessions()
  const delivery = new Delivery({
    stateMachine: options.stateMachine,
    clock,
    logger,
    loop,
    storage,
    sessions,
    outcomes,
    boundaries: options.boundaries,
    onApplied: (bytes, isAtBoundary) => snapshots.applied(bytes, isAtBoundary),
  })
  const fitness = new Fitness(options, loop, delivery)
  const handOver = new HandOver(options, loop, transfer, fitness)
  const requests = new IncomingRequests(options, loop, storage, warnings, handOver)
  const snapshots: NodeSnapshots = new NodeSnapshots({
    options,
    loop,
    delivery,
    sessions: sessions.table,
    requests,
    handOver,
  })
  const proposer = new Proposer({ options, loop, storage, delivery, outcomes, sessions })
  const reads = new LinearizableReads(options, loop, peers)
  const voterChanges = new VoterChanges(options, loop)
  return {
    core,
    loop,
    meter,
    storage,
    warnings,
    requests,
    quorumLog,
    peers,
    outcomes,
    sessions,
    delivery,
    snapshots,
    proposer,
    reads,
    transfer,
    fitness,
    handOver,
    voterChanges,
  }
}
