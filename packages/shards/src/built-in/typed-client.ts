import { Refusal } from '@quorate/store'
import { CallBatches } from '../client/call-batches.ts'
import { type ShardCallOptions, signalOf } from '../client/calls.ts'
import { type ConnectShardsOptions, openClient, packInput, unpackResult } from '../client/connect-shards.ts'
import type { ShardName } from '../client/routes.ts'
import { uniqueId } from '../client/unique-id.ts'
import { ShardError } from '../errors.ts'
import { executeBatchApi, queryBatchApi } from '../protocol/batch-apis.ts'
import { executeApi, executeByNumberApi, queryApi } from '../protocol/command-apis.ts'
import { checkDefinition, type ShardDefinition, shardOf, type ShardProcedure } from './definition.ts'
import { type Outcome, outcomes } from './format.ts'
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
  /** Like `ShardClient.export`, for the shard with this number. */
  export(shard: number, options?: ShardCallOptions): AsyncIterable<Uint8Array>
  /** Like `ShardClient.import`. @throws also SHARD_STORAGE_MISMATCH for the export of another name, number, count or storage, or with a renamed table or a changed default; SHARD_DISK_FULL */
  import(
    shard: number,
    source: Uint8Array | Iterable<Uint8Array> | AsyncIterable<Uint8Array>,
    options?: ShardCallOptions,
  ): Promise<void>
  /** Closes the connections. Pending calls reject with SHARD_CLOSED or SHARD_OUTCOME_UNKNOWN. Idempotent. */
  close(): Promise<void>
}

type Call = (name: string, target: unknown, input: unknown, options?: ShardCallOptions) => Promise<unknown>

/** A floor that has refused this many new deadlines moves faster than any clock. */
const maxDeadlines = 3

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

  const query: Call = async (name, target, given = {}, how) => {
    const signal = signalOf(name, how)
    const { key, shard } = routed(name, target)
    const input = packInput(given, inputBytes)
    const { response } = await calls.sendUntilKnown(shard, queryApi, () => ({ shards, name, key, input }), {
      isRepeatable: true,
      signal,
      inBatch: (route, dueMs) =>
        queries.add(route, [shard.partitionId, name, key, input, 0, 0], dueMs, signal),
    })
    return valueOf(unpackResult(response) as Outcome)
  }

  return {
    execute: callersOf(definition.commands, throwingRefusals(attempt)),
    attempt: callersOf(definition.commands, attempt),
    read: callersOf(definition.queries, throwingRefusals(query)),
    export: (shard, how) => client.export(numbered(shard), how),
    import: async (shard, source, how) => client.import(numbered(shard), source, how),
    close: () => client.close(),
    [Symbol.asyncDispose]: () => client.close(),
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
