import {
  type Outcome,
  type Proposal,
  RaftError,
  type RaftNode,
  type SessionId,
  type SessionSequence,
} from '@quorate/raft'
import type { Append, AppendHistory } from '../checks/appends.ts'
import { check } from '../checks/violation.ts'
import type { ApplicationOptions, Host, Service } from '../cluster/application.ts'
import { inForm, type MachineForm } from './machine-form.ts'
import { encodeWrite, RegisterMachine, type RegisterWrite } from './register-machine.ts'

/** One of this many writes is large, if any is. */
const largeWriteInterval = 50

/** The registers of one process. A paused process handles its clients' writes when it resumes; a dead one reports no outcomes. */
export class RegisterService implements Service {
  readonly #host: Host
  readonly #monitor: ApplicationOptions['monitor']
  readonly #history: AppendHistory
  readonly #machine: RegisterMachine
  readonly #raft: RaftNode
  readonly #largeWriteBytes: number | undefined
  readonly #open = new Set<Append>()

  constructor(
    host: Host,
    { monitor, snapshotPaddingBytes, largeWriteBytes }: ApplicationOptions,
    history: AppendHistory,
    form: MachineForm,
  ) {
    this.#host = host
    this.#largeWriteBytes = largeWriteBytes
    this.#monitor = monitor
    this.#history = history
    this.#machine = new RegisterMachine({
      snapshotPaddingBytes,
      onWrite: (value, batch) => monitor.check(() => history.committed(value, batch)),
    })
    const stateMachine = inForm(this.#machine, form, { clock: host.clock, monitor })
    this.#raft = host.openRaft(stateMachine, () => this.#machine.stateHash)
  }

  /** Whether its node considers itself leader. */
  get leads(): boolean {
    return this.#host.isCurrent && this.#host.node.status?.role === 'leader'
  }

  get openWrites(): number {
    return this.#open.size
  }

  /** Only on a node that considers itself leader. */
  write(key: number, count: number): void {
    this.#host.enter(() => {
      if (this.leads) this.#writeNow({ key, value: this.#history.newValue() }, count)
    })
  }

  /** Opens a session, or never calls back. */
  openSession(onOpened: (id: SessionId) => void): void {
    this.#host.enter(() => {
      this.#monitor.touch(this.#host.node)
      this.#raft.openSession().then(
        (id) => {
          if (this.#host.isCurrent) onOpened(id)
        },
        () => undefined,
      )
    })
  }

  /** A write in a session, which may be one that is repeated. `onOutcome` is called unless the process dies before. */
  writeInSession(
    write: RegisterWrite,
    session: SessionSequence,
    onOutcome: (outcome: Outcome) => void,
  ): void {
    this.#host.enter(() => {
      const { nextOffset } = this.#raft
      try {
        const proposal = this.#propose(write, { session })
        if (proposal.baseOffset < nextOffset) this.#monitor.reach.sessionRepeats += 1
        void proposal.outcome.then((outcome) => {
          if (!this.#host.isCurrent) return
          this.#checkApplied(outcome)
          onOutcome(outcome)
        })
      } catch (error) {
        if (!(error instanceof RaftError)) throw error
        onOutcome({ status: 'rejected', error })
      }
    })
  }

  read(): void {
    const { node } = this.#host
    if (node.isStopped) return
    const { reach, safety } = this.#monitor
    const { status } = node
    if (status?.role === 'leader' && safety.committed.lastEpoch > status.epoch) reach.readsAtOldLeaders += 1
    const mustSee = this.#history.readBegins()
    const { nowMs } = this.#monitor
    this.#raft.read().then(
      (index) => {
        if (!this.#host.isCurrent) return
        reach.reads += 1
        // No leader can have been asked.
        if (this.#monitor.nowMs === nowMs && safety.committed.voters.length > 1) reach.leaseReads += 1
        const { appliedOffset } = this.#machine
        this.#monitor.trace(node.id, 'read', -1, -1, appliedOffset)
        this.#monitor.check(() => this.#history.readEnds(mustSee, index, appliedOffset))
      },
      () => {
        reach.readsRefused += 1
      },
    )
  }

  #writeNow(write: RegisterWrite, count: number): void {
    try {
      const proposal = this.#propose(write, { count })
      const append = this.#history.proposed(write.value, proposal)
      this.#open.add(append)
      void proposal.outcome.then((outcome) => this.#onOutcome(append, outcome))
    } catch (error) {
      if (!(error instanceof RaftError)) throw error
      this.#monitor.reach.proposalsRefused += 1
      this.#history.refused(write.value)
    }
  }

  #propose(write: RegisterWrite, options: Parameters<RaftNode['propose']>[1]): Proposal {
    const { node } = this.#host
    this.#monitor.touch(node)
    const bytes = write.value % largeWriteInterval === 0 ? this.#largeWriteBytes : undefined
    const proposal = this.#raft.propose(encodeWrite(write, bytes), options)
    this.#monitor.trace(node.id, 'propose', -1, proposal.epoch, proposal.baseOffset)
    return proposal
  }

  #checkApplied(outcome: Outcome): void {
    const { appliedOffset } = this.#machine
    this.#monitor.check(() =>
      check(
        outcome.status !== 'committed' || outcome.lastOffset < appliedOffset,
        'an outcome follows its apply',
        () => `node ${this.#host.node.id} reports a commit beyond its state, which ends at ${appliedOffset}`,
      ),
    )
  }

  /** Reports the outcome of `append` to its client. */
  #onOutcome(append: Append, outcome: Outcome): void {
    this.#open.delete(append)
    if (!this.#host.isCurrent) return
    this.#checkApplied(outcome)
    const { epoch, baseOffset } = append.proposal
    const { reach } = this.#monitor
    this.#monitor.trace(this.#host.node.id, 'outcome', -1, epoch, baseOffset, outcome.status)
    this.#monitor.check(() => {
      switch (outcome.status) {
        case 'committed':
          reach.proposalsAcknowledged += 1
          return this.#history.acknowledged(append)
        case 'rejected':
          reach.proposalsLost += 1
          return this.#history.lost(append)
        case 'unknown':
          reach.outcomesUnknown += 1
      }
    })
  }
}
