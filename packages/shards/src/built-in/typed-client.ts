import { setMaxListeners } from 'node:events'
import { errorCode } from '@quorate/base'
import { processWarnings } from '@quorate/base/internal'
import { Refusal } from '@quorate/store'
import { CallBatches } from '../client/call-batches.ts'
import { Calls, type ShardCallOptions, signalOf } from '../client/calls.ts'
import { type ConnectShardsOptions, openClient, packInput, unpackResult } from '../client/connect-shards.ts'
import type { ShardName } from '../client/routes.ts'
import { uniqueId } from '../client/unique-id.ts'
import { ShardError } from '../errors.ts'
import { executeBatchApi, queryBatchApi } from '../protocol/batch-apis.ts'
import { executeApi, executeByNumberApi, queryApi } from '../protocol/command-apis.ts'
import { type Checked, checkQuery, type Place } from '../protocol/event-apis.ts'
import { errorReporter } from '../server/signals.ts'
import { checkDefinition, type ShardDefinition, shardOf, type ShardProcedure } from './definition.ts'
import { encodeCursor } from './event-format.ts'
import { type Outcome, outcomes } from './format.ts'
import {
  type ShardEventOf,
  type ShardSubscribeOptions,
  Subscription,
  type SubscriptionPorts,
} from './subscription.ts'
import { checkKey } from './table-view.ts'

type Arguments<Input> = {} extends Input
  ? [input?: Input, options?: ShardCallOptions]
  : [input: Input, options?: ShardCallOptions]

type Callers<All, Thrown> = {
  readonly [Name in keyof All]: All[Name] extends ShardProcedure<
    'command' | 'query',
    infer Input,
    infer Result
  >
    ? (
        key: string | { readonly shard: number },
        ...rest: Arguments<Input>
      ) => Promise<Exclude<Awaited<Result>, Thrown>>
    : never
}

/**
 * Calls the commands and queries of a definition. The first argument is the key that chooses the shard, or `{ shard }` with its number. Concurrent calls have no order.
 *
 * Inputs and results may hold JSON's values, `undefined`, `bigint`, `Uint8Array`, `Date`, `Map` and `Set`, and results are frozen. Only
 * after SHARD_OUTCOME_UNKNOWN or the signal's reason may a call that has thrown take effect. An invalid key or an unknown option is a TypeError.
 */
export interface TypedShardClient<
  Definition extends ShardDefinition = ShardDefinition,
> extends AsyncDisposable {
  /**
   * Runs a command, which takes effect once, and resolves when every replica of the ISR has its writes. It repeats the request through
   * elections and crashes, for `timeoutMs`. The transport must deliver each request at most once.
   *
   * @throws the command's `Refusal`; SHARD_COMMAND_FAILED, SHARD_INPUT_INVALID, SHARD_INPUT_TOO_LARGE, SHARD_VALUE_INVALID,
   *   SHARD_LIMIT_EXCEEDED, SHARD_DISK_FULL, SHARD_LEADERS_LOST, SHARD_DEFINITION_MISMATCH, SHARD_STORAGE_MISMATCH, SHARD_NOT_FOUND,
   *   SHARD_NOT_AUTHORIZED, SHARD_UNAVAILABLE, SHARD_CLOSED, SHARD_OUTCOME_UNKNOWN
   */
  readonly execute: Callers<Definition['commands'], Refusal>
  /** Like `execute`, but it resolves with a refusal. */
  readonly attempt: Callers<Definition['commands'], never>
  /** Runs a linearizable query. It throws as `execute` does, but has no unknown outcome. */
  readonly read: Callers<Definition['queries'], Refusal>
  /**
   * Yields each acknowledged event once, in its shard's order, and only as fast as it is consumed. Shards have no order among them. It
   * outlasts elections and outages, and warns of an unavailable shard while the others continue. `signal`, `return()` and `close` end it
   * at once. An error ends it for all shards, and skips no event.
   *
   * @throws TypeError for an invalid cursor, or a definition without events; SHARD_HISTORY_GONE, SHARD_HISTORY_LOST,
   *   SHARD_EVENT_UNREADABLE, SHARD_DEFINITION_MISMATCH, SHARD_NOT_FOUND, SHARD_NOT_AUTHORIZED, SHARD_CLOSED; SHARD_INPUT_INVALID from a
   *   leader of release 0.13
   */
  subscribe(options?: ShardSubscribeOptions): AsyncIterableIterator<ShardEventOf<Definition['events']>>
  /** For each shard by its number, the cursor after every event that was acknowledged before the call. It throws as a query does. */
  cursors(options?: ShardCallOptions): Promise<string[]>
  /** Like `ShardClient.export`, for the shard with this number. */
  export(shard: number, options?: ShardCallOptions): AsyncIterable<Uint8Array>
  /** Like `ShardClient.import`. @throws also SHARD_STORAGE_MISMATCH for the export of another name, number, count or storage, or with a renamed table or a changed default; SHARD_DISK_FULL */
  import(
    shard: number,
    source: Uint8Array | Iterable<Uint8Array> | AsyncIterable<Uint8Array>,
    options?: ShardCallOptions,
  ): Promise<void>
  /** Ends the subscriptions, and closes the connections. Pending calls reject with SHARD_CLOSED or SHARD_OUTCOME_UNKNOWN. Idempotent. */
  close(): Promise<void>
}

type Call = (name: string, target: unknown, input: unknown, options?: ShardCallOptions) => Promise<unknown>

/** A floor that has refused this many new deadlines moves faster than any clock. */
const maxDeadlines = 3
/** A subscription repeats the requests of all its shards for as long as an outage lasts. */
const subscriptionBackoffMs = 1_000

/**
 * Creates a typed client of the servers that `serveDefinition` has started. It connects on the first call.
 *
 * @throws TypeError for invalid options
 */
export function connectDefinition<Definition extends ShardDefinition>(
  definition: Definition,
  options: ConnectShardsOptions,
): TypedShardClient<Definition> {
  return connectAs(uniqueId(), definition, options)
}

/** {@link connectDefinition} with a given id, which a simulation draws from its seed. */
export function connectAs<Definition extends ShardDefinition>(
  clientId: string,
  definition: Definition,
  options: ConnectShardsOptions,
): TypedShardClient<Definition> {
  checkDefinition('connectDefinition', definition)
  const ports = openClient('connectDefinition', options)
  const { client, calls, clock, timeoutMs, inputBytes } = ports
  const { name: topicName, numPartitions: shards } = definition.topic
  let batches = 0
  const batchPorts = { ...ports, clientId, shards, nextNumber: () => batches++ }
  const commands = new CallBatches(executeBatchApi, batchPorts)
  const queries = new CallBatches(queryBatchApi, batchPorts)
  /** Consecutive calls of a shard share a row of receipts. `behindMs` is how far this clock is behind that shard's. */
  const sessions = new Map<number, { sequence: number; behindMs: number }>()

  const numbered = (shard: unknown): ShardName => {
    if (typeof shard === 'number' && Number.isInteger(shard) && shard >= 0 && shard < shards)
      return { topicName, partitionId: shard }
    throw new TypeError(`a shard of ${topicName} must be a number from 0 to ${shards - 1}`)
  }

  const routed = (
    name: string,
    target: unknown,
  ): { readonly key: string | null; readonly shard: ShardName } => {
    if (typeof target === 'object' && target !== null)
      return { key: null, shard: numbered((target as { readonly shard?: unknown }).shard) }
    checkKey(target, `the key of ${name}`)
    return { key: target, shard: numbered(shardOf(target, shards)) }
  }

  const attempt: Call = async (name, target, given = {}, how) => {
    const signal = signalOf(name, how)
    const { key, shard } = routed(name, target)
    const input = packInput(given, inputBytes)
    const { partitionId } = shard
    const session = sessions.getOrInsertComputed(partitionId, () => ({ sequence: 0, behindMs: 0 }))
    for (let count = 0; count < maxDeadlines; count++) {
      const sequence = session.sequence++
      const deadlineMs = Math.max(0, Math.ceil(clock.wallTime() + session.behindMs + timeoutMs))
      const { response, isRepeat } = await calls.sendUntilKnown(
        shard,
        key === null ? executeByNumberApi : executeApi,
        (kind) => ({ shards, name, key, input, clientId, sequence, deadlineMs, attempt: kind }),
        {
          isRepeatable: false,
          signal,
          inBatch: (route, dueMs) =>
            commands.add(route, [partitionId, name, key, input, sequence, deadlineMs], dueMs, signal),
        },
      )
      const outcome = unpackResult(response) as Outcome
      if (outcome[0] !== outcomes.expired) return valueOf(outcome)
      session.behindMs = Math.max(0, outcome[1] - clock.wallTime())
      if (isRepeat) {
        const message = `${name} may or may not have taken effect, because its receipt has expired; check the clocks`
        throw new ShardError('SHARD_OUTCOME_UNKNOWN', message)
      }
    }
    throw new ShardError(
      'SHARD_UNAVAILABLE',
      `the shard has refused each deadline of ${name}; check the clocks`,
    )
  }

  const query = async (
    name: string,
    target: unknown,
    given: unknown = {},
    how?: ShardCallOptions,
    by = calls,
  ): Promise<unknown> => {
    const signal = signalOf(name, how)
    const { key, shard } = routed(name, target)
    const input = packInput(given, inputBytes)
    const { response } = await by.sendUntilKnown(shard, queryApi, () => ({ shards, name, key, input }), {
      isRepeatable: true,
      signal,
      inBatch: (route, dueMs) =>
        queries.add(route, [shard.partitionId, name, key, input, 0, 0], dueMs, signal),
    })
    return valueOf(unpackResult(response) as Outcome)
  }

  const check = async (
    shard: number,
    place: Place | null,
    recordChecksum: number,
    signal?: AbortSignal,
    by = calls,
  ): Promise<Checked> => {
    try {
      return (await query(checkQuery, { shard }, { place, recordChecksum }, { signal }, by)) as Checked
    } catch (cause) {
      if (errorCode(cause) !== 'SHARD_INPUT_INVALID') throw cause
      const message = `the leader of ${topicName}-${shard} is of an earlier release, which has no events; upgrade the servers first, and after a rollback rebuild what depends on the events`
      throw new ShardError('SHARD_INPUT_INVALID', message, { cause })
    }
  }

  const cursors = async (how?: ShardCallOptions): Promise<string[]> => {
    const given = signalOf('cursors', how)
    // Each shard's call listens to it.
    const signal = given && AbortSignal.any([given])
    if (signal !== undefined) setMaxListeners(0, signal)
    const cursorOf = async (shard: number): Promise<string> =>
      encodeCursor(shard, (await check(shard, null, -1, signal))[0])
    return Promise.all(Array.from({ length: shards }, (_, shard) => cursorOf(shard)))
  }

  const closing = new AbortController()
  setMaxListeners(0, closing.signal)
  const patient = new Calls(ports, subscriptionBackoffMs)
  const subscriptionPorts: SubscriptionPorts = {
    ...ports,
    closed: closing.signal,
    report: errorReporter(options.logger ? ports.logger : processWarnings(() => true, clock), clock),
    readerWith: (signal) => ({
      check: (shard, place, recordChecksum) => check(shard, place, recordChecksum, signal, patient),
      routeTo: (shard) => patient.retry(signal, async () => ports.routes.to(numbered(shard))),
    }),
  }
  const close = (): Promise<void> => {
    closing.abort()
    return client.close()
  }

  return {
    execute: callersOf(definition.commands, throwingRefusals(attempt)),
    attempt: callersOf(definition.commands, attempt),
    read: callersOf(definition.queries, throwingRefusals(query)),
    subscribe: (how = {}) => new Subscription(definition, how, subscriptionPorts) as never,
    cursors,
    export: (shard, how) => client.export(numbered(shard), how),
    import: async (shard, source, how) => client.import(numbered(shard), source, how),
    close,
    [Symbol.asyncDispose]: close,
  }
}

function valueOf(outcome: Outcome): unknown {
  if (outcome[0] === outcomes.result) return outcome[1]
  if (outcome[0] === outcomes.refusal) return new Refusal(outcome[1], outcome[2])
  if (outcome[0] === outcomes.error) throw new ShardError(outcome[1], outcome[2])
  throw new ShardError('SHARD_RESULT_INVALID', 'the leader has sent an outcome of an unknown kind')
}

function throwingRefusals(call: Call): Call {
  return async (name, target, input, options) => {
    const result = await call(name, target, input, options)
    if (result instanceof Refusal) throw result
    return result
  }
}

function callersOf(all: object, call: Call): never {
  const entries = Object.keys(all).map((name) => [
    name,
    (target: unknown, input: unknown, options?: ShardCallOptions) => call(name, target, input, options),
  ])
  return Object.freeze(Object.fromEntries(entries)) as never
}
