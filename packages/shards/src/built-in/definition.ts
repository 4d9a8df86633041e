import { crc32 } from 'node:zlib'
import { checkedOptions, integer, matching, onlyFields, optional, text, withDefault } from '@quorate/base'
import { topicNameFault } from '@quorate/controller/internal'
import { assertCurrentZod, strictSchema } from '@quorate/store/internal'
import { z } from 'zod'
import { maxNameLength } from '../protocol/command-apis.ts'
import { checkQuery } from '../protocol/event-apis.ts'
import { withOwnDefaults } from './defaults.ts'
import { checkValueSchema } from './values.ts'

/** Values by a string key. Each shard has its own rows of each table. */
export interface ShardTable<Value extends z.ZodType = z.ZodType> {
  readonly kind: 'shard table'
  readonly name: string
  readonly value: Value
  /** Which rows a call with a key can reach; see {@link shardTable}. */
  readonly scope: 'key' | 'prefix' | 'shard'
}

/** A type of event, which commands emit and subscribers receive. */
export interface ShardEvent<Name extends string = string, Data extends z.ZodType = z.ZodType> {
  readonly kind: 'shard event'
  readonly name: Name
  readonly data: Data
}

/** Selects rows. Keys are in the order of their UTF-8 bytes. */
export interface ShardRange {
  /** Only the keys that begin with it. The bounds narrow it further. */
  readonly prefix?: string | undefined
  readonly gt?: string | undefined
  readonly gte?: string | undefined
  readonly lt?: string | undefined
  readonly lte?: string | undefined
  /** Begins with the last key. @default false */
  readonly reverse?: boolean | undefined
  /** The most rows. @default all */
  readonly limit?: number | undefined
}

/** A table in a query. A key is a well-formed string of up to 1,024 bytes of UTF-8. Each value is a new copy. A key or a bound outside the table's scope throws. */
export interface ShardTableReader<Value extends z.ZodType = z.ZodType> {
  /**
   * @throws SHARD_VALUE_INVALID if the stored value does not fit the schema, or has a field that the schema lacks;
   *   SHARD_LIMIT_EXCEEDED once the values that the call has got exceed 32 MiB
   */
  get(key: string): z.output<Value> | undefined
  /**
   * Resolves with the rows as they were at the call. A command or query that returns without awaiting it fails.
   *
   * @throws SHARD_VALUE_INVALID; SHARD_LIMIT_EXCEEDED once the call's ranges exceed 4 MiB. Each counts 1 KiB, and each row its key, its value and 64 bytes
   */
  range(range?: ShardRange): Promise<[key: string, value: z.output<Value>][]>
}

/** A table in a command, which reads its own writes. */
export interface ShardTableWriter<Value extends z.ZodType = z.ZodType> extends ShardTableReader<Value> {
  /** @throws SHARD_VALUE_INVALID; SHARD_LIMIT_EXCEEDED once the command's writes take about 1 MiB */
  set(key: string, value: z.input<Value>): void
  delete(key: string): void
}

/** Where a command or a query runs. */
export interface ShardAt {
  /** The key by which the client has routed the call. Reading it throws if the call has named a shard's number instead. */
  readonly key: string
  /** From 0 to the definition's `shards`, less one. */
  readonly shard: number
}

type Tables = Readonly<Record<string, ShardTable>>
type Readers<Uses extends Tables> = { readonly [Name in keyof Uses]: ShardTableReader<Uses[Name]['value']> }
export type Events = Readonly<Record<string, ShardEvent>>
type Parts = Readonly<Record<string, ShardEvent | ShardTable>>
type Writers<Uses extends Parts> = { readonly [Name in keyof Uses]: Writer<Uses[Name]> }
/** A conditional type would lose the value's type in a command that is generic over its table. */
type Writer<Part extends ShardEvent | ShardTable> = {
  'shard table': ShardTableWriter<(Part & { value: unknown })['value'] & z.ZodType>
  'shard event': (data: z.input<(Part & { data: unknown })['data']>) => void
}[Part['kind']]
type Fields = z.ZodRawShape | z.ZodObject
type ObjectOf<Given extends Fields> = Given extends z.ZodRawShape ? z.ZodObject<Given> : Given

/** A command or a query. */
export interface ShardProcedure<Kind extends 'command' | 'query', Input = unknown, Result = unknown> {
  readonly kind: `shard ${Kind}`
  readonly uses: Tables
  readonly emits: Events
  readonly input: z.ZodType<unknown, Input>
  readonly run: (tx: never, input: never, at: ShardAt) => Result
}

export type Procedures<Kind extends 'command' | 'query'> = Readonly<Record<string, ShardProcedure<Kind>>>

/** What {@link defineShards} returns. Servers and clients share it. */
export interface ShardDefinition<
  Commands extends Procedures<'command'> = Procedures<'command'>,
  Queries extends Procedures<'query'> = Procedures<'query'>,
  Declared extends Events = Events,
> {
  readonly kind: 'shard definition'
  /** For `createTopics`. It asks for three replicas, and a `min.insync.replicas` of 2. */
  readonly topic: {
    readonly name: string
    readonly numPartitions: number
    readonly replicationFactor: number
    readonly configs: { name: string; value: string }[]
  }
  readonly commands: Commands
  readonly queries: Queries
  /** Those that its commands and queries use. */
  readonly tables: readonly ShardTable[]
  readonly events: Declared
  readonly keepEventsMs: number | undefined
}

const maxShards = 100_000
const scopes: readonly unknown[] = ['key', 'prefix', 'shard'] satisfies ShardTable['scope'][]
const tableCheck = onlyFields({
  scope: withDefault(
    matching<ShardTable['scope']>("'key', 'prefix' or 'shard'", (given) => scopes.includes(given)),
    'key',
  ),
})

/**
 * Declares a table. Its values are checked when they are set and when they are read, and an unknown field is an error at any depth.
 *
 * @param name - up to 100 letters, digits, `_` and `-`. It is stored with each row, so a table cannot be renamed
 * @throws TypeError for a schema that could change a stored value: a transform, pipe, codec, `overwrite`, `trim`, `coerce` or `catch`
 */
export function shardTable<Value extends z.ZodType>(
  name: string,
  value: Value,
  options: {
    /**
     * Which rows a call with a key can reach. With `'key'`, it is the row of that key. With `'prefix'`, they begin with that key and a
     * slash, and the key has no slash. With `'shard'`, they are all rows of the key's shard. Any other row fails the call, because another
     * shard may have it. A call with a shard's number reads and deletes any row, and sets those that belong to that shard. @default 'key'
     */
    readonly scope?: ShardTable['scope']
  } = {},
): ShardTable<Value> {
  if (typeof name !== 'string' || !/^[\w-]{1,100}$/.test(name))
    throw new TypeError('shardTable: the name must have 1 to 100 letters, digits, _ and -')
  checkSchema('shardTable', name, value)
  const { scope } = checkedOptions('shardTable', tableCheck, options)
  return Object.freeze({ kind: 'shard table', name, value, scope })
}

/**
 * Declares a type of event. A command that lists it beside its tables emits one by calling it on `tx`, which throws as a table's `set` does.
 * Its data is checked as a table's values are, when it is emitted and when a subscriber reads it.
 *
 * @param name - up to 100 letters, digits, `.`, `_` and `-`. It is stored with each event
 * @throws TypeError as {@link shardTable} does
 */
export function shardEvent<const Name extends string, Data extends z.ZodType>(
  name: Name,
  data: Data,
): ShardEvent<Name, Data> {
  if (typeof name !== 'string' || !/^[\w.-]{1,100}$/.test(name))
    throw new TypeError('shardEvent: the name must have 1 to 100 letters, digits, dots, _ and -')
  checkSchema('shardEvent', name, data)
  return Object.freeze({ kind: 'shard event', name, data })
}

/**
 * Declares a command, which runs on the leader of its key's shard. Its writes and events are atomic: if it throws or returns `refuse(...)`, nothing
 * is written. It may read the clock and random numbers. It can run more than once before it takes effect, so it must change nothing but
 * `tx`. Its shard waits for it, and so an asynchronous one fails after 1 s, apart from the time of its ranges.
 *
 * @param input - the schemas of its fields, or a `z.object`. An unknown field is refused, and so is an input of over 100,000 elements
 * @throws TypeError
 */
export function shardCommand<Uses extends Parts, Input extends Fields, Result>(
  uses: Uses,
  input: Input,
  run: (tx: Writers<Uses>, input: z.output<ObjectOf<Input>>, at: ShardAt) => Result,
): ShardProcedure<'command', z.input<ObjectOf<Input>>, Result> {
  return procedure('command', uses, input, run)
}

/** Declares a linearizable query. It is like {@link shardCommand}, but it cannot write. @throws TypeError */
export function shardQuery<Uses extends Tables, Input extends Fields, Result>(
  uses: Uses,
  input: Input,
  run: (tx: Readers<Uses>, input: z.output<ObjectOf<Input>>, at: ShardAt) => Result,
): ShardProcedure<'query', z.input<ObjectOf<Input>>, Result> {
  return procedure('query', uses, input, run)
}

const definitionCheck = onlyFields({
  name: text(249),
  shards: integer(1, maxShards),
  commands: withDefault(matching<object>('an object', isObject), {}),
  queries: withDefault(matching<object>('an object', isObject), {}),
  events: withDefault(matching<object>('an object', isObject), {}),
  keepEventsMs: optional(
    matching<number>('a number above 0, or Infinity', (given) => typeof given === 'number' && given > 0),
  ),
})

/**
 * Defines a sharded service, for `serveDefinition` and `connectDefinition`. A key's shard is the CRC-32 of its UTF-8 bytes, modulo `shards`.
 *
 * @throws TypeError
 */
export function defineShards<
  Commands extends Procedures<'command'> = {},
  Queries extends Procedures<'query'> = {},
  Declared extends Events = {},
>(definition: {
  /** The name of its topic. */
  readonly name: string
  /** The number of shards. It cannot change once one is written. */
  readonly shards: number
  readonly commands?: Commands
  readonly queries?: Queries
  /** Each type that a command emits, or that a shard may still retain. */
  readonly events?: Declared
  /**
   * A shard keeps each event for at least this many milliseconds, and deletes it at a later write. It may be `Infinity`, and does not
   * limit bytes. It is required with `events`; without it, no event is deleted.
   */
  readonly keepEventsMs?: number
}): ShardDefinition<Commands, Queries, Declared> {
  const { name, shards, commands, queries, events, keepEventsMs } = checkedOptions(
    'defineShards',
    definitionCheck,
    definition,
  )
  const fault = topicNameFault(name)
  if (fault !== undefined) throw new TypeError(`defineShards: ${fault}`)
  const types = typesOf(events)
  if (types.size > 0 && keepEventsMs === undefined)
    throw new TypeError('defineShards: events need keepEventsMs, the least time for which each is kept')
  const tables = new Map<string, ShardTable>()
  const checked = (all: object, kind: 'command' | 'query', maker: string): object => {
    for (const [key, given] of Object.entries(all) as [string, ShardProcedure<typeof kind> | undefined][]) {
      if (given?.kind !== `shard ${kind}`)
        throw new TypeError(`defineShards: the ${kind} ${key} was not made by ${maker}`)
      if (key.length > maxNameLength || key === 'then' || key === checkQuery)
        throw new TypeError(`defineShards: a ${kind} cannot be named ${key}`)
      for (const table of Object.values(given.uses)) {
        const first = tables.get(table.name) ?? table
        if (first.value !== table.value || first.scope !== table.scope)
          throw new TypeError(`defineShards: two tables are named ${table.name}`)
        tables.set(table.name, table)
      }
      for (const event of Object.values(given.emits)) {
        if (types.get(event.name) === event.data) continue
        const why = types.has(event.name) ? 'has with another schema' : 'lacks'
        throw new TypeError(`defineShards: ${key} emits ${event.name}, which the option events ${why}`)
      }
    }
    return Object.freeze({ ...all })
  }
  const configs = [{ name: 'min.insync.replicas', value: '2' }]
  return Object.freeze({
    kind: 'shard definition',
    topic: Object.freeze({ name, numPartitions: shards, replicationFactor: 3, configs }),
    commands: checked(commands, 'command', 'shardCommand') as Commands,
    queries: checked(queries, 'query', 'shardQuery') as Queries,
    tables: Object.freeze([...tables.values()]),
    events: Object.freeze({ ...events }) as Declared,
    keepEventsMs,
  })
}

/** @throws TypeError */
export function checkDefinition(caller: string, given: unknown): void {
  if ((given as Partial<ShardDefinition> | undefined)?.kind !== 'shard definition')
    throw new TypeError(`${caller}: the first argument must be a result of defineShards`)
}

/** Stored data depends on this rule. */
export function shardOf(key: string, shards: number): number {
  return crc32(key) % shards
}

/** @throws TypeError */
function checkSchema(caller: string, name: string, schema: unknown): void {
  if (!isSchema(schema))
    throw new TypeError(`${caller}: ${name} needs one schema of zod 4; wrap fields in z.object`)
  checkValueSchema(caller, name, schema)
}

/** @returns the schemas of events by their names @throws TypeError */
function typesOf(events: object): Map<string, z.ZodType> {
  const types = new Map<string, z.ZodType>()
  for (const [key, event] of Object.entries(events) as [string, ShardEvent | undefined][]) {
    if (event?.kind !== 'shard event')
      throw new TypeError(`defineShards: the event ${key} was not made by shardEvent`)
    if (types.getOrInsert(event.name, event.data) !== event.data)
      throw new TypeError(`defineShards: two events are named ${event.name}`)
  }
  return types
}

function procedure<Kind extends 'command' | 'query', Input, Result>(
  kind: Kind,
  uses: Parts,
  fields: Fields,
  run: (tx: never, input: never, at: ShardAt) => Result,
): ShardProcedure<Kind, Input, Result> {
  const invalid = (reason: string): TypeError =>
    new TypeError(`${kind === 'command' ? 'shardCommand' : 'shardQuery'}: ${reason}`)
  const isCommand = kind === 'command'
  const isPart = (part: Parts[string] | undefined): boolean =>
    part?.kind === 'shard table' || (isCommand && part?.kind === 'shard event')
  if (!isObject(uses) || !Object.values(uses).every(isPart))
    throw invalid(
      `the first argument must be an object of tables from shardTable${isCommand ? ', and events from shardEvent' : '; only a command emits events'}`,
    )
  if (!isSchema(fields) && !(isObject(fields) && Object.values(fields).every(isSchema)))
    throw invalid('the second argument must be an object of schemas of zod 4, or a z.object')
  if (typeof run !== 'function') throw invalid('the third argument must be a function')
  try {
    for (const schema of isSchema(fields) ? [fields] : Object.values(fields)) assertCurrentZod(schema)
  } catch (cause) {
    throw invalid(`a schema is not supported: ${(cause as Error).message}`)
  }
  // An older leader must refuse a new field, and not drop it.
  const strict = strictSchema(isSchema(fields) ? fields : z.object(fields))
  const input = withOwnDefaults(strict) as z.ZodType<unknown, Input>
  const partsOf = (own: Parts[string]['kind']): object =>
    Object.fromEntries(Object.entries(uses).filter(([, part]) => part.kind === own))
  const parts = { uses: partsOf('shard table') as Tables, emits: partsOf('shard event') as Events }
  return Object.freeze({ kind: `shard ${kind}` as const, ...parts, input, run })
}

function isObject(given: unknown): given is object {
  return typeof given === 'object' && given !== null && !Array.isArray(given)
}

function isSchema(given: unknown): given is z.ZodType {
  return isObject(given) && '_zod' in given
}
