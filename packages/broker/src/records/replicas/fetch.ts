import { afterOthers } from '@quorate/base/internal'
import type { MemoryLease } from '../memory/memory-pool.ts'
import type { PartitionResult } from '../partition/failure.ts'
import type { RequestContext } from './led-replica.ts'
import type { ListenerFetch } from './listener-fetch.ts'
import { Reading } from './reading.ts'
import type { Fetched, FetchRequest } from './replicas.ts'

/** After this long without memory a fetch returns no records, well before a client's request times out. */
const longestMemoryWaitMs = 10_000
/** One fetch takes this part of the free memory, so responses shrink as more of them are in flight. */
const shareOfFreeMemory = 1 / 8
const largeReadBytes = 64 * 1024
/** A Produce request can time out while it waits, and a fetch cannot, so producers get the larger share. */
const turnsWhileProducersWait = 8

/**
 * Implements `Replicas.fetch`. Records are in memory only under a lease, and never during a wait: a fetch that finds too few
 * counts them, drops them, and reads them again when its response is due.
 */
export async function fetch(
  context: RequestContext,
  request: ListenerFetch,
): Promise<PartitionResult<Fetched>[]> {
  const { minBytes = 1, maxWaitMs = 0, signal, onLease, feed, onWait } = request
  const deadlineMs = context.clock.now() + maxWaitMs
  const reading = new Reading(context, request)
  for (let isDue = false; ;) {
    if (feed?.hasMore === true) {
      reading.add(feed.take(context.find))
      isDue ||= feed.hasFailed
    }
    if (request.isThrottled === true) return reading.results()
    const isFromStart = reading.bytes === 0
    const { batchBytes } = reading
    const lease = batchBytes > 0 ? await reserve(context, batchBytes, request) : undefined
    if (batchBytes > 0 && lease === undefined) return reading.results()
    await (lease === undefined ? reading.advance(0) : read(context, reading, lease))
    const timeoutMs = deadlineMs - context.clock.now()
    isDue ||= reading.isFinal || reading.bytes >= minBytes || timeoutMs <= 0 || signal?.aborted === true
    if (isDue && isFromStart) {
      lease?.resize(onLease === undefined ? 0 : reading.heldBytes)
      if (lease !== undefined) onLease?.(lease)
      return reading.results()
    }
    reading.dropBatches()
    lease?.resize(0)
    const check = (): true | undefined => feed?.hasMore === true || reading.hasNews() || undefined
    const replicas = feed === undefined ? reading.replicas() : [feed.changes]
    if (!isDue) onWait?.()
    isDue ||= (await context.waits.until({ replicas, check, timeoutMs, signal })) !== true
    if (isDue) reading.rewind()
  }
}

/**
 * Few fetches read at a time, and a large read keeps its slot until the next turn of the event loop. A write needs the thread pool
 * and several turns, so consumers that catch up would otherwise starve the producers.
 */
async function read(
  { readSlots, memory }: RequestContext,
  reading: Reading,
  lease: MemoryLease,
): Promise<void> {
  const slot = readSlots.tryAcquire(1) ?? (await readSlots.acquire(1))
  await reading.advance(lease.bytes)
  if (reading.heldBytes < largeReadBytes) slot?.resize(0)
  else void afterTurns(memory.requests.waiting > 0 ? turnsWhileProducersWait : 1).then(() => slot?.resize(0))
}

async function afterTurns(turns: number): Promise<void> {
  for (let turn = 0; turn < turns; turn++) await afterOthers()
}

/** Waits for room for one batch, and adds a share of what is free. */
async function reserve(
  { memory: { responses: pool }, clock }: RequestContext,
  batchBytes: number,
  { signal }: FetchRequest,
): Promise<MemoryLease | undefined> {
  let lease = pool.tryAcquire(batchBytes)
  if (lease === undefined && signal?.aborted !== true) {
    const patience = new AbortController()
    const giveUp = (): void => patience.abort()
    const cancelTimer = clock.setTimer(longestMemoryWaitMs, giveUp)
    signal?.addEventListener('abort', giveUp, { once: true })
    lease = await pool.acquire(batchBytes, patience.signal)
    cancelTimer()
    signal?.removeEventListener('abort', giveUp)
  }
  lease?.resize(batchBytes + Math.floor(Math.max(0, pool.maxBytes - pool.usedBytes) * shareOfFreeMemory))
  return lease
}
