import { chmodSync } from 'node:fs'
import { setTimeout as delay } from 'node:timers/promises'
import { etcd } from '@quorate/store-etcd'
import { postgresql } from '@quorate/store-postgresql'
import type { Ordering, SharedOrderingOptions } from '@quorate/store'
import { startEtcd } from '@quorate/testkit/etcd'
import { startPostgresql } from '@quorate/testkit/postgresql'
import { Client, Pool } from 'pg'
// Servers for tests are no part of the packages.
import type { Random } from '../random.ts'

/** How a node's process finds the engine that keeps the log. */
export type EngineAddress =
  | {
      readonly kind: 'postgresql'
      readonly host: string
      readonly port?: number
      readonly user: string
      readonly database: string
    }
  | { readonly kind: 'etcd'; readonly endpoints: readonly string[] }

/** What keeps the log of a store, and can be broken. */
export interface Engine extends AsyncDisposable {
  readonly address: EngineAddress
  /** Breaks something of it, and mends it. */
  fail(random: Random): Promise<void>
}

/** Milliseconds between two failures of an engine, at least and at most. */
const pauseMs = [5_000, 15_000] as const

/** Starts an engine with its data below `directory`, and fsync on. */
export async function startEngine(kind: EngineAddress['kind'], directory: string): Promise<Engine> {
  if (kind === 'etcd') {
    const servers = await startEtcd(3, directory)
    const { endpoints } = servers
    return {
      address: { kind, endpoints },
      async fail(random) {
        const member = random.between(0, endpoints.length - 1)
        await servers.kill(member)
        await delay(random.between(50, 4_000))
        await servers.start(member)
      },
      [Symbol.asyncDispose]: () => servers[Symbol.asyncDispose](),
    }
  }
  // PostgreSQL does not run as root, and must come through.
  chmodSync(directory, 0o755)
  const server = await startPostgresql(directory, [])
  return {
    address: { kind, ...server.connection },
    async fail(random) {
      if (random.chance(50)) return cutConnections(server.connection)
      await server.kill()
      await delay(random.between(0, 1_000))
      await server.start()
    },
    [Symbol.asyncDispose]: () => server[Symbol.asyncDispose](),
  }
}

/** Breaks `engine` again and again until the signal aborts. @returns how often */
export async function failAgain(engine: Engine, random: Random, signal: AbortSignal): Promise<number> {
  for (let failures = 0; ; failures += 1) {
    await delay(random.between(...pauseMs), undefined, { signal }).catch(() => undefined)
    if (signal.aborted) return failures
    await engine.fail(random)
  }
}

/** What a node gives `openStore`. */
export function openEngine(address: EngineAddress, shared: SharedOrderingOptions, name = 'store'): Ordering {
  if (address.kind === 'etcd')
    return etcd({ name, endpoints: address.endpoints, compaction: true, ...shared })
  const { kind: _, ...connection } = address
  const pool = new Pool({ ...connection, connectionTimeoutMillis: 1_000 })
  // A connection that is idle may be cut.
  pool.on('error', () => undefined)
  return postgresql({ name, pool, ...shared })
}

async function cutConnections(connection: { readonly host: string; readonly user: string }): Promise<void> {
  const client = new Client(connection)
  await client.connect()
  const others = `from pg_stat_activity where pid <> pg_backend_pid() and backend_type = 'client backend'`
  await client.query(`select pg_terminate_backend(pid) ${others} and random() < 0.7`)
  await client.end()
}
