import { type Clock, errorCode } from '@quorate/base'
import type { Controller } from '@quorate/controller'
import type { KafkaCodeName } from '@quorate/kafka-protocol'
import { type Asker, type Execute, type Image, Refusal, type Store, StoreError } from '@quorate/store'
import { type Failure, failure } from '../failure.ts'

/** Kafka's codes for the ways in which a command can fail before or after the controller has seen it. */
const storeFailures: Readonly<Record<string, KafkaCodeName>> = {
  STORE_CLOSED: 'REQUEST_TIMED_OUT',
  STORE_FAILED: 'REQUEST_TIMED_OUT',
  STORE_NO_LEADER: 'REQUEST_TIMED_OUT',
  STORE_OUTCOME_UNKNOWN: 'REQUEST_TIMED_OUT',
  STORE_OVERLOADED: 'REQUEST_TIMED_OUT',
  STORE_INPUT_INVALID: 'INVALID_REQUEST',
  // These two exceed a frame between the nodes, and write nothing. The third has been executed.
  STORE_INPUT_TOO_LARGE: 'POLICY_VIOLATION',
  STORE_ANSWER_INVALID: 'POLICY_VIOLATION',
  STORE_RESULT_TOO_LARGE: 'REQUEST_TIMED_OUT',
  STORE_MEMBERS_FIXED: 'UNSUPPORTED_VERSION',
  STORE_MEMBERS_REFUSED: 'INVALID_REQUEST',
  STORE_NOT_AUTHORIZED: 'CLUSTER_AUTHORIZATION_FAILED',
  STORE_TRANSACTION_TOO_LARGE: 'POLICY_VIOLATION',
  STORE_UPGRADE_PENDING: 'UNSUPPORTED_VERSION',
}

/** Milliseconds that {@link ControllerLink.currentImage} waits for the controller before it uses the local image as it is. */
const catchUpTimeoutMs = 250

/** Sends commands to the active controller, and reads the local image. */
export class ControllerLink {
  readonly #store: Store<Controller>
  readonly #clock: Clock
  #running: Promise<void> | undefined
  #next: Promise<void> | undefined

  constructor(store: Store<Controller>, clock: Clock) {
    this.#store = store
    this.#clock = clock
  }

  /** Runs a command for a client, or for this broker if `client` is undefined. Expected errors become failures. */
  forward<Result>(
    client: Asker | undefined,
    command: (execute: Execute<Controller>) => Promise<Result>,
  ): Promise<Result | Failure> {
    const { execute } = client === undefined ? this.#store : this.#store.onBehalfOf(askerOf(client))
    return settle(() => command(execute))
  }

  /**
   * Forwards the items that `check` does not reject. The controller refuses a whole command for one unauthorized item, whereas Kafka
   * responds item by item. `command` must return one result for each item that it is given, in order.
   */
  async forwardEach<Item, Result>(
    client: Asker,
    items: readonly Item[],
    check: (item: Item) => Failure | undefined,
    command: (execute: Execute<Controller>, accepted: Item[]) => Promise<readonly Result[]>,
  ): Promise<(Result | Failure)[]> {
    const rejections = items.map(check)
    const accepted = items.filter((_, index) => rejections[index] === undefined)
    const results = accepted.length === 0 ? [] : await this.forward(client, (to) => command(to, accepted))
    let next = 0
    return rejections.map((rejection) => rejection ?? ('error' in results ? results : results[next++]!))
  }

  /** The image, including every change that was acknowledged before the call. It fails after twice the store's `commandTimeoutMs`. */
  async confirmedImage(): Promise<Image<Controller> | Failure> {
    try {
      await this.#store.barrier().catch((error: unknown) => {
        if (errorCode(error) !== 'STORE_NO_LEADER') throw error
        // Finding the successor of a silent leader can take longer than one barrier, and kafkajs repeats no description.
        return this.#store.barrier()
      })
    } catch (error) {
      if (!(error instanceof StoreError)) throw error
      const message = `repeat the request, because this broker cannot confirm that its metadata is current: ${error.message}`
      return failure('REQUEST_TIMED_OUT', message)
    }
    return this.#store.image
  }

  /**
   * Like {@link confirmedImage}, so a client that has created a topic through one broker finds it on any other. But if the controller
   * does not respond quickly, the image may be stale: clients must find their brokers during an election.
   */
  async currentImage(): Promise<Image<Controller>> {
    await this.#catchUp()
    return this.#store.image
  }

  /** A barrier that is already running may miss a change, so later callers share the one after it. */
  #catchUp(): Promise<void> {
    if (this.#running === undefined)
      return (this.#running = this.#barrier().finally(() => (this.#running = undefined)))
    return (this.#next ??= this.#running.then(() => {
      this.#next = undefined
      return this.#running ?? this.#catchUp()
    }))
  }

  async #barrier(): Promise<void> {
    const deadline = new AbortController()
    const cancel = this.#clock.setTimer(catchUpTimeoutMs, () => deadline.abort())
    // The store reports a missing leader and its own failure; the caller continues with the local image.
    await this.#store.barrier({ signal: deadline.signal }).catch(() => undefined)
    cancel()
  }
}

/** Converts the refusals and the expected errors of a store call into failures. */
export async function settle<Result>(call: () => Promise<Result>): Promise<Result | Failure> {
  try {
    return await call()
  } catch (error) {
    if (error instanceof Refusal) {
      const { message = error.message } = error.details as { readonly message?: string }
      return { error: error.code, message }
    }
    const code = storeFailures[errorCode(error) ?? '']
    if (code === undefined) throw error
    return failure(code, (error as Error).message)
  }
}

function askerOf({ principal, remoteAddress }: Asker): Asker {
  return { principal, remoteAddress }
}
