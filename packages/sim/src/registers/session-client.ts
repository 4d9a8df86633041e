import type { Epoch, Offset } from '@quorate/base'
import type { SeededRandom } from '@quorate/base/testing'
import { type Outcome, RaftError, type SessionId } from '@quorate/raft'
import type { AppendHistory } from '../checks/appends.ts'
import { Violation } from '../checks/violation.ts'
import type { Client } from '../cluster/application.ts'
import type { Monitor } from '../cluster/monitor.ts'
import type { RegisterWrite } from './register-machine.ts'
import type { RegisterService } from './register-service.ts'

/** Dependencies of a session client. */
export interface SessionClientOptions {
  readonly random: SeededRandom
  readonly monitor: Monitor
  readonly history: AppendHistory
  /** The services on the nodes that consider themselves leader. */
  readonly leaders: () => readonly RegisterService[]
}

/** A write that is proposed until its outcome is known. */
interface OpenWrite extends RegisterWrite {
  /** Everything before it was known to be committed when it was first proposed. */
  readonly after: Offset
}

/**
 * A client that writes one value at a time, and retries each with the same sequence until it is reported as committed. It uses
 * any node that considers itself leader, even while an earlier attempt is in flight.
 *
 * The common checks verify that no value is committed twice.
 */
export class SessionClient implements Client {
  readonly #options: SessionClientOptions
  #session: SessionId | undefined
  #isOpening = false
  #sequence = 1
  /** The epoch of its last known commit. A leader of an earlier epoch is stale. */
  #lastEpoch: Epoch = 0
  #write: OpenWrite | undefined

  constructor(options: SessionClientOptions) {
    this.#options = options
  }

  step(): void {
    const { random, monitor, history, leaders } = this.#options
    const services = leaders()
    if (services.length === 0) return
    const service = random.pick(services)
    const session = this.#session
    if (session === undefined) {
      if (this.#isOpening && random.chance(0.8)) return
      this.#isOpening = true
      service.openSession((id) => this.#opened(id))
      return
    }
    if (this.#write === undefined) {
      this.#write = { key: random.upTo(8), value: history.newValue(), after: history.readBegins() }
    } else {
      monitor.reach.sessionRetries += 1
    }
    const [write, sequence] = [this.#write, this.#sequence]
    // After a broken connection, some clients retry before the first attempt has made any progress.
    for (let attempts = random.chance(0.3) ? 2 : 1; attempts > 0; attempts -= 1) {
      service.writeInSession(write, { id: session, sequence }, (outcome) => this.#onOutcome(write, outcome))
    }
  }

  #opened(id: SessionId): void {
    if (this.#session !== undefined) return
    this.#options.monitor.reach.sessionsOpened += 1
    this.#session = id
    this.#isOpening = false
    this.#sequence = 1
    this.#write = undefined
  }

  #onOutcome(write: OpenWrite, outcome: Outcome): void {
    // Another attempt was faster.
    if (this.#write !== write) return
    const { monitor, history } = this.#options
    if (outcome.status === 'committed') {
      const append = { value: write.value, after: write.after, proposal: outcome }
      monitor.check(() => history.acknowledged(append))
      this.#lastEpoch = Math.max(this.#lastEpoch, outcome.epoch)
      this.#write = undefined
      this.#sequence += 1
      return
    }
    if (!(outcome.error instanceof RaftError)) return
    const { code, details, message } = outcome.error
    if (Number(details['epoch']) < this.#lastEpoch) return
    // It skips no sequence.
    if (code === 'RAFT_SEQUENCE_OUT_OF_ORDER')
      monitor.report(new Violation('sessions survive a leader change', message))
    if (code !== 'RAFT_SESSION_EXPIRED') return
    // The outcome of the open write can no longer be determined.
    monitor.reach.sessionsExpired += 1
    this.#session = undefined
    this.#isOpening = false
    this.#write = undefined
  }
}
