import type { Batch, Epoch, Offset } from '@quorate/base'
import type { Core } from '../core/core.ts'
import { type RaftGauge, type RaftMetrics, roleNumbers } from '../metrics.ts'
import type { Clock } from '@quorate/base'

/** The batch whose commit latency is being measured. */
interface TimedBatch {
  readonly epoch: Epoch
  readonly baseOffset: Offset
  readonly sinceMs: number
}

/** Measures one node. Gauges are compared once per event-loop tick, so their cost does not grow with load. */
export class NodeMeter {
  readonly #metrics: RaftMetrics
  readonly #core: Core
  readonly #clock: Clock
  readonly #gauges = new Map<RaftGauge, number>()
  /** When the current tick began; `undefined` between ticks. */
  #turnBeganMs: number | undefined
  #electionBeganMs: number | undefined
  #timed: TimedBatch | undefined
  #isStopped = false

  constructor(metrics: RaftMetrics, core: Core, clock: Clock) {
    this.#metrics = metrics
    this.#core = core
    this.#clock = clock
    this.#setGauges()
  }

  /** The node has work. The first call in a tick marks its start. */
  worked(nowMs: number): void {
    this.#turnBeganMs ??= nowMs
  }

  /** The role, the epoch or the leader changed. */
  roleChanged(nowMs: number): void {
    const { role, leaderId } = this.#core
    if (role === 'prospective' || role === 'candidate') this.#electionBeganMs ??= nowMs
    if (leaderId === undefined || this.#electionBeganMs === undefined) return
    this.#metrics.record('raft_election_latency_ms', nowMs - this.#electionBeganMs)
    this.#electionBeganMs = undefined
  }

  /** These batches were appended. */
  appended(batches: readonly Batch[]): void {
    let records = 0
    for (const batch of batches) records += batch.count
    const leads = this.#core.role === 'leader'
    this.#metrics.add(leads ? 'raft_append_records' : 'raft_fetch_records', records)
    const first = batches[0]
    if (!leads || first === undefined || this.#timed !== undefined) return
    const { epoch, baseOffset } = first
    this.#timed = { epoch, baseOffset, sinceMs: this.#turnBeganMs ?? this.#clock.now() }
  }

  /** All events of this tick are processed. */
  turnEnded(): void {
    if (this.#isStopped) return
    const nowMs = this.#clock.now()
    if (this.#turnBeganMs !== undefined) this.#metrics.add('raft_busy_ms', nowMs - this.#turnBeganMs)
    this.#turnBeganMs = undefined
    this.#timeCommit(nowMs)
    this.#setGauges()
  }

  /** A peer's message caused a warning. */
  warned(): void {
    this.#metrics.add('raft_peer_warnings', 1)
  }

  /** The node stopped. */
  stopped(): void {
    this.#isStopped = true
    this.#set('raft_current_state', -1)
    this.#set('raft_current_leader', -1)
  }

  #timeCommit(nowMs: number): void {
    const timed = this.#timed
    if (timed === undefined) return
    const { role, epoch, highWatermark } = this.#core
    const isCommitted = highWatermark > timed.baseOffset
    if (role === 'leader' && epoch === timed.epoch && !isCommitted) return
    this.#timed = undefined
    if (isCommitted && epoch === timed.epoch) {
      this.#metrics.record('raft_commit_latency_ms', nowMs - timed.sinceMs)
    }
  }

  #setGauges(): void {
    const core = this.#core
    this.#set('raft_current_state', roleNumbers.indexOf(core.role))
    this.#set('raft_current_leader', core.leaderId ?? -1)
    this.#set('raft_current_vote', core.vote?.id ?? -1)
    this.#set('raft_current_epoch', core.epoch)
    this.#set('raft_high_watermark', core.highWatermark)
    this.#set('raft_log_end_offset', core.endOffset)
    this.#set('raft_log_end_epoch', core.lastEpoch)
  }

  #set(name: RaftGauge, value: number): void {
    if (this.#gauges.get(name) === value) return
    this.#gauges.set(name, value)
    this.#metrics.set(name, value)
  }
}
