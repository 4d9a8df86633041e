// For tests in virtual time. The tables are on the real disk.
import { globSync, statSync } from 'node:fs'
import { refuse } from '@quorate/store'
import type { HandledApi, Transport } from '@quorate/transport'
import type { Test } from 'tap'
import { z } from 'zod'
import { type Database, openDatabase } from '../../src/built-in/database.ts'
import { withDefinition } from '../../src/built-in/serve-definition.ts'
import {
  connectDefinition,
  type ConnectShardsOptions,
  defineShards,
  type ServeShardsOptions,
  shardCommand,
  type ShardDefinition,
  shardQuery,
  shardTable,
} from '../../src/index.ts'
import type { Limits } from '../../src/limits.ts'
import { openDisk } from '../../src/server/disk.ts'
import { serveOn } from '../../src/server/serve-shards.ts'
import { Cluster, type ClusterOptions } from '../support/cluster.ts'

export const counts = shardTable('counts', z.int(), { scope: 'shard' })
export const texts = shardTable('texts', z.string(), { scope: 'shard' })
export const commands = {
  add: shardCommand({ counts }, { by: z.int().default(1) }, (tx, { by }, { key }) => {
    const sum = (tx.counts.get(key) ?? 0) + by
    if (sum < 0) return refuse('negative', { sum })
    tx.counts.set(key, sum)
    return sum
  }),
  put: shardCommand({ texts }, { text: z.string() }, (tx, { text }, { key }) => tx.texts.set(key, text)),
  remove: shardCommand({ texts }, {}, (tx, _, { key }) => tx.texts.delete(key)),
  peek: shardCommand({ counts }, {}, (tx, _, { key }) => tx.counts.get(key) ?? 0),
}
export const queries = {
  count: shardQuery({ counts }, {}, (tx, _, { key }) => tx.counts.get(key) ?? 0),
  text: shardQuery({ texts }, {}, (tx, _, { key }) => tx.texts.get(key)),
  all: shardQuery({ counts }, {}, (tx) => tx.counts.range()),
}
export const counters = defineShards({ name: 'marks', shards: 1, commands, queries })

/** Decides what becomes of a request that has `needle` in its bytes. */
type Interceptor = (send: () => Promise<Uint8Array>) => Promise<Uint8Array>

/** A {@link Cluster} whose servers have a definition. */
export class Service extends Cluster {
  /** Of the servers that start next. Those without one have a storage of their own. */
  definition: ShardDefinition | undefined
  readonly databases = new Map<number, Database>()
  readonly freeBytes = new Map<number, number>()
  /** Awaited around each write of a database. */
  onWrite: (id: number, when: 'after' | 'before') => unknown = () => undefined
  /** Awaited before each page of an iterator. */
  onRead: (() => unknown) | undefined
  /** Replaces the definition's handlers of the servers that start next. */
  handlerOf = (given: HandledApi) => given
  readonly #typed: { close(): Promise<void> }[] = []

  constructor(t: Test, options: ClusterOptions) {
    super(t, options)
    this.definition = (options as { definition?: ShardDefinition }).definition ?? counters
  }

  static of(t: Test, definition: ShardDefinition = counters, options: ClusterOptions = {}) {
    const assignments = Array.from(
      { length: definition.topic.numPartitions },
      () => options.ids ?? [11, 12, 13],
    )
    return Service.open(t, { assignments, ...options, definition } as ClusterOptions)
  }

  override serve(given: ServeShardsOptions<string, null>, limits?: Partial<Limits>) {
    if (this.definition === undefined) return super.serve(given, limits)
    const { change: _change, query: _query, storage: _storage, ...others } = given
    const { id } = given
    const { options, extension } = withDefinition(this.definition, others, async (path, host) => {
      const database = await openDatabase(path, host)
      this.databases.set(id, database)
      return {
        ...database,
        freeBytes: async () => this.freeBytes.get(id) ?? Infinity,
        iterator: (range) => {
          const inner = database.iterator(range)
          const nextv = async (count: number) => (await this.onRead?.(), inner.nextv(count))
          return { nextv, close: () => inner.close() }
        },
        write: async (effects) => {
          await this.onWrite(id, 'before')
          await database.write(effects)
          await this.onWrite(id, 'after')
        },
      }
    })
    const open: typeof extension.open = async (host) => {
      const opened = await extension.open(host)
      return { ...opened, handlers: (ports) => opened.handlers(ports).map(this.handlerOf) }
    }
    return serveOn(options, openDisk, limits, { ...extension, open })
  }

  typed<Definition extends ShardDefinition>(
    definition: Definition,
    more: Partial<ConnectShardsOptions> = {},
  ) {
    const servers = [...this.servers.keys()].map((id) => `server-${id}:1`)
    const client = connectDefinition(definition, {
      servers,
      transport: this.network.transport('client'),
      ...more,
    })
    this.#typed.push(client)
    return client
  }

  /** A transport that passes the next requests with `needle` through one interceptor each. */
  intercepting(needle: string, interceptors: Interceptor[]): Transport {
    const inner = this.network.transport('client')
    return {
      listen: (...all) => inner.listen(...all),
      async connect(...all) {
        const connection = await inner.connect(...all)
        const close = () => connection.close()
        return {
          remoteAddress: connection.remoteAddress,
          closed: connection.closed,
          close,
          [Symbol.asyncDispose]: close,
          request(parts, options) {
            const frame = Buffer.concat([parts].flat())
            const intercept = frame.includes(needle) ? interceptors.shift() : undefined
            return intercept ? intercept(() => connection.request(frame)) : connection.request(frame, options)
          },
        }
      },
    }
  }

  /** The keys of a server's database. */
  async keys(id: number, pattern = /./) {
    const iterator = this.databases.get(id)!.iterator({ gte: '', lt: '~', reverse: false, limit: Infinity })
    const keys: string[] = []
    for (let page; (page = await iterator.nextv(1_000)).length > 0;) keys.push(...page.map(([key]) => key))
    await iterator.close()
    return keys.filter((key) => pattern.test(key))
  }

  /** The size of a server's LevelDB on disk. */
  usedBytes(id: number) {
    const files = globSync(`${this.root}/${id}/**/*.{ldb,log}`)
    return files.reduce((sum, file) => sum + (statSync(file, { throwIfNoEntry: false })?.size ?? 0), 0)
  }

  /** Restarts all servers with another definition. */
  async deploy(definition: ShardDefinition | undefined, ids = [...this.servers.keys()]) {
    this.definition = definition
    for (const id of ids) await this.stop(id)
    await this.start(...ids)
  }

  override async close() {
    await Promise.all(this.#typed.map((client) => client.close()))
    await super.close()
  }
}
