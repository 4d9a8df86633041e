/** The rows and flags that version 3 of the system rows has added. A store ignores those that it does not know, so each read depends on one. */
import assert from 'node:assert/strict'
import { once } from 'node:events'
import { cpSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { errorCode, silentLogger } from '@quorate/base'
import { command, type ConsumerInfo, event, openStore, type Store } from '@quorate/store'
import { until } from '@quorate/testkit'
import { z } from 'zod'
import type { Fixture } from './fixture.ts'
import { observed, onDay } from './observed.ts'

const Queued = event(1, { queue: z.string() }, { tags: ({ queue }) => [queue], tagsVersion: 1 })
const definition = {
  Queued,
  add: command({ Queued }, { queue: z.string(), count: z.int() }, (tx, { queue, count }) => {
    for (let n = 0; n < count; n++) tx.Queued({ queue })
  }),
}

type Queues = Store<typeof definition>

const soon = { timeoutMs: 60_000 }
const parking = { onFailure: 'park', retries: 0 } as const
const withoutRetry = { backoffMs: 60_000 }
const byOffset = ({ offset }: { offset: number }): string => String(offset)

function fail(): never {
  throw new Error('the handler fails')
}

async function hang(_events: unknown, { signal }: { signal: AbortSignal }): Promise<void> {
  if (!signal.aborted) await once(signal, 'abort')
}

/** Adds events for the consumer `queue`. @returns its query */
async function fill(store: Queues, queue: string, count: number): Promise<{ tags: string[] }> {
  await store.execute.add({ queue, count })
  return { tags: [queue] }
}

async function infoOf(store: Queues, name: string): Promise<ConsumerInfo> {
  return (await store.consumers.list()).find((info) => info.name === name)!
}

async function untilListed(
  store: Queues,
  name: string,
  holds: (info: ConsumerInfo) => boolean,
): Promise<void> {
  await until(async () => holds(await infoOf(store, name)), soon)
}

async function skip(store: Queues, name: string): Promise<unknown> {
  const { position } = await infoOf(store, name)
  return store.consumers.skip(name, { position }).catch(errorCode)
}

async function writePause(store: Queues): Promise<void> {
  await using _ = await store.consume('paused', await fill(store, 'paused', 1), fail, {
    onFailure: 'pause',
    retries: 0,
  })
  await untilListed(store, 'paused', ({ state }) => state === 'paused')
}

async function writeFull(store: Queues): Promise<void> {
  await using consumer = await store.consume('full', await fill(store, 'full', 1_001), fail, parking)
  await consumer.failed
}

/** Two events are failing. Only `failing:NAME` has the first, which `skip` must choose. */
async function writeFailing(store: Queues): Promise<void> {
  await using _ = await store.consume('failing', await fill(store, 'failing', 1), fail, {
    key: byOffset,
    ...withoutRetry,
  })
  await untilListed(store, 'failing', ({ failure, pending }) => failure !== undefined && pending === 1)
  const first = (await infoOf(store, 'failing')).failure!.offset
  await fill(store, 'failing', 1)
  await untilListed(store, 'failing', ({ failure, pending }) => failure!.offset > first && pending === 2)
}

/** A replay has failed, and its event is discarded. Without `isReplay`, `skip` would park the healthy event that follows. */
async function writeReplay(store: Queues): Promise<void> {
  const query = await fill(store, 'replay', 1)
  {
    await using _ = await store.consume('replay', query, fail, parking)
    await untilListed(store, 'replay', ({ parked }) => parked.length === 1)
  }
  await store.consumers.replay('replay')
  {
    await using _ = await store.consume('replay', query, () => assert.fail('the replay fails'), withoutRetry)
    await untilListed(store, 'replay', ({ failure }) => failure?.code === 'ERR_ASSERTION')
  }
  await store.consumers.discard('replay')
  await fill(store, 'replay', 1)
}

/** Without `isBatch`, `skip` would park the first event of the stalled batch. */
async function writeBatch(store: Queues): Promise<void> {
  const listed = Promise.withResolvers<void>()
  await using consumer = await store.consume('batch', await fill(store, 'batch', 3), () => listed.promise, {
    batch: 3,
    stallMs: 500,
    leaseMs: 2_000,
  })
  await untilListed(store, 'batch', ({ failure }) => failure !== undefined)
  const closing = consumer.close()
  listed.reject(new Error('the batch fails'))
  await closing
}

/** Two pending events wait for a wider query. With this `concurrency`, the narrower one has no room to park them. */
async function writeShelved(store: Queues): Promise<void> {
  {
    await using _ = await store.consume('shelved', await fill(store, 'shelved', 2), fail, {
      dueAt: ({ timeMs }) => timeMs + 3_600_000,
    })
    await untilListed(store, 'shelved', ({ pending }) => pending === 2)
  }
  const query = await fill(store, 'narrow', 1)
  const end = store.offset
  await using _ = await store.consume('shelved', query, () => undefined, {
    key: byOffset,
    concurrency: 1_000,
  })
  await untilListed(store, 'shelved', ({ position }) => position >= end)
}

async function readShelved(store: Queues): Promise<number[]> {
  const handled: number[] = []
  await using _ = await store.consume(
    'shelved',
    { tags: ['shelved'] },
    ({ offset }) => handled.push(offset),
    { dueAt: () => 0 },
  )
  await until(() => handled.length >= 2, { timeoutMs: 30_000 })
  return handled
}

/** Consumers that failures have stopped or hold up. The snapshot has the rows of the first three, and the log those of the others. */
export const consumerFailures: Fixture = {
  async write(path) {
    await using store = await openStore(definition, { path, ...onDay(0), logger: silentLogger })
    for (const write of [writeFull, writePause, writeFailing]) await write(store)
    await store.snapshot()
    for (const write of [writeReplay, writeBatch, writeShelved]) await write(store)
  },
  async read(path) {
    using seen = observed('STORE_CONSUMER_FULL', 'STORE_CONSUMER_STALLED', 'STORE_CONSUMER_QUERY_CHANGED')
    await using store = await openStore(definition, { path, ...onDay(1), ...seen.options })
    const list = (await store.consumers.list()).map(({ name, position, pending, parked, failure }) => ({
      name,
      position,
      pending,
      parked: parked.length,
      failure: failure && { offset: failure.offset, code: failure.code },
    }))
    const { problems } = await store.status()
    const problemOf = (name: string) => problems.find(({ details }) => details['consumer'] === name)?.code
    return {
      list,
      problems: { full: problemOf('full'), paused: problemOf('paused') },
      skipped: {
        failing: await skip(store, 'failing'),
        replay: await skip(store, 'replay'),
        batch: await skip(store, 'batch'),
      },
      shelved: await readShelved(store),
    }
  },
}

const fatal = { tags: ['fatal'] }
const shortLease = { onFailure: 'park', leaseMs: 500 } as const

/** Three holders have died in the call for one event. Only `trial:NAME` makes the next one park it without a call. */
export const consumerTrial: Fixture = {
  async write(path) {
    const directories = ['first', 'second', 'third', 'store'].map((name) => join(path, name))
    for (const [i, directory] of directories.slice(0, -1).entries()) {
      {
        await using store = await openStore(definition, {
          path: directory,
          ...onDay(i / 10),
          logger: silentLogger,
        })
        if (i === 0) await fill(store, 'fatal', 2)
        const called = Promise.withResolvers<void>()
        await using _ = await store.consume(
          'fatal',
          fatal,
          (each, call) => {
            called.resolve()
            return hang(each, call)
          },
          shortLease,
        )
        await called.promise
        // A copy of a running store has what a crash would leave.
        cpSync(directory, directories[i + 1]!, { recursive: true })
      }
      rmSync(directory, { recursive: true })
    }
  },
  async read(path) {
    using seen = observed('STORE_CONSUMER_WAITING', 'STORE_CONSUMER_DIED', 'STORE_EVENT_PARKED')
    await using store = await openStore(definition, {
      path: join(path, 'store'),
      ...onDay(1),
      ...seen.options,
    })
    const handled: number[] = []
    await using _ = await store.consume('fatal', fatal, ({ offset }) => handled.push(offset), {
      onFailure: 'park',
    })
    await store.consumers.reached('fatal', store.offset)
    return { handled, parked: (await infoOf(store, 'fatal')).parked }
  },
}
