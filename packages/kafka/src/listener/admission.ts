import { afterOthers } from '@quorate/base/internal'
import type { MemoryPool } from '@quorate/broker'
import type { KafkaApi } from '@quorate/kafka-protocol/codec'
import { Fetch } from '@quorate/kafka-protocol/messages'
import { largeCost, requestCost } from './request-cost.ts'
import type { RequestMemory } from './request-memory.ts'

/** A request that is not decoded yet. */
export interface Undecoded {
  readonly table: KafkaApi
  readonly memory: RequestMemory
  readonly frameBytes: number
  /** @throws RPC_INVALID_REQUEST */
  readonly decode: () => unknown
}

/** A decoded request whose memory is reserved. */
export interface Admitted {
  readonly request: unknown
  readonly cost: number
}

/** The cost of the requests that start in one iteration of the event loop: some thousands of elements. */
const sliceCost = 4 * 1024 * 1024
/** A request of this size cannot have many elements, and never waits for a slice. */
const smallFrameBytes = 512

/** Decodes the requests of one broker as memory and the event loop allow. */
export class Admission {
  #spent = 0
  /** Set while the slice is used up. */
  #nextSlice: Promise<void> | undefined

  async admit(undecoded: Undecoded): Promise<Admitted> {
    const { table, memory, frameBytes, decode } = undecoded
    const { responses } = memory.budget
    if (frameBytes > smallFrameBytes) while (this.#nextSlice !== undefined) await this.#nextSlice
    const attempt = this.#attempt(undecoded)
    if (attempt.request !== undefined) return attempt
    const { cost } = attempt
    await memory.reserve(poolOf(table, memory), cost)
    if (mustWaitForResponses(memory, cost)) (await responses.acquire(1))?.resize(0)
    while (this.#nextSlice !== undefined) await this.#nextSlice
    this.#spend(cost)
    return { cost, request: decode() }
  }

  /** Drops the decoded request if it has to wait, so that it waits as bytes. */
  #attempt({ table, memory, decode }: Undecoded): Admitted {
    const request = decode()
    const cost = requestCost(table, request)
    this.#spend(cost)
    const mayStart =
      !mustWaitForResponses(memory, cost) &&
      (memory.tryReserve(poolOf(table, memory), cost) || tryBorrow(memory, cost))
    return { cost, request: mayStart ? request : undefined }
  }

  #spend(cost: number): void {
    this.#spent += cost
    if (this.#spent < sliceCost) return
    this.#nextSlice ??= afterOthers().then(() => {
      this.#spent = 0
      this.#nextSlice = undefined
    })
  }
}

function poolOf(table: KafkaApi, { budget }: RequestMemory): MemoryPool {
  return table === Fetch ? budget.decodedFetches : budget.decoded
}

/** Any request may use what the fetches leave free, but none waits for it or exceeds it. */
function tryBorrow(memory: RequestMemory, cost: number): boolean {
  const pool = memory.budget.decodedFetches
  return pool.usedBytes + cost <= pool.maxBytes && memory.tryReserve(pool, cost)
}

/** A response is counted only once it exists, so a request that may get a large one waits while earlier ones exceed their share. */
function mustWaitForResponses({ budget: { responses } }: RequestMemory, cost: number): boolean {
  return cost >= largeCost && responses.usedBytes > responses.maxBytes
}
