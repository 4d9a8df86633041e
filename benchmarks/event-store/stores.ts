import { chmod } from 'node:fs/promises'
import { createRequire } from 'node:module'
import { join } from 'node:path'
import { setTimeout } from 'node:timers/promises'
import { freeAddress } from '@quorate/base/testing'
import { eventStoreOn, type ReplicatedEventStore, streams } from '@quorate/example-event-store'
import { type Definition, openStore, type Store as Node } from '@quorate/store'
import { ask, nextMessage, startChild, terminate } from '@quorate/testkit'
import { startPostgresql } from '@quorate/testkit/postgresql'

import { accounts } from './accounts.ts'

/** What the nodes can run. */
export const definitions = { streams, accounts }

type Store = Pick<ReplicatedEventStore, 'appendToStream' | 'readStream'>

/** Runs for about `seconds`, and returns a rate. */
export type Load = (store: Store, seconds: number) => Promise<number>

interface SqlitePeer {
  sqliteConnection(options: { fileName: string }): { command(sql: string): Promise<unknown>; close(): void }
  getSQLiteEventStore(options: object): Store
}

interface PostgresqlPeer {
  getPostgreSQLEventStore(
    url: string,
  ): Store & { schema: { migrate(): Promise<void> }; close(): Promise<void> }
}

export async function onOneNode(path: string, load: Load, seconds: number): Promise<number> {
  await using store = await openStore(streams, { path, history: 'permanent' })
  return await load(eventStoreOn(store), seconds)
}

/** Each node has a process of its own. The callers are on a follower, so every call also crosses the network to the leader. */
export function onThreeNodes(path: string, load: Load, seconds: number): Promise<number> {
  return onFollower(path, 'streams', (store) => load(eventStoreOn(store), seconds))
}

/** Runs `use` on a follower of three nodes with one of the {@link definitions}. `cpuOfAll` returns their microseconds of CPU. */
export async function onFollower<Name extends keyof typeof definitions>(
  path: string,
  name: Name,
  use: (store: Node<(typeof definitions)[Name]>, cpuOfAll: () => Promise<number>) => Promise<number>,
): Promise<number> {
  const peers = { 1: await freeAddress(), 2: await freeAddress(), 3: await freeAddress() }
  const optionsOf = (id: number) => ({ id, peers, path: join(path, `${id}`), history: 'permanent' }) as const
  const others = [2, 3].map((id) =>
    startChild(join(import.meta.dirname, 'node.ts'), [name, JSON.stringify(optionsOf(id))]),
  )
  try {
    await using store = await openStore(definitions[name] as Definition, optionsOf(1))
    await Promise.all(others.map((child) => nextMessage(child)))
    await store.barrier()
    await Array.fromAsync(store.events())
    if (store.members.view().leaderId === 1) await store.members.transferLeadership(2)
    const cpuOfAll = async (): Promise<number> => {
      const usages = [
        process.cpuUsage(),
        ...((await Promise.all(others.map((child) => ask(child)))) as NodeJS.CpuUsage[]),
      ]
      return usages.reduce((sum, { user, system }) => sum + user + system, 0)
    }
    return await use(store as never, cpuOfAll)
  } finally {
    await Promise.all(others.map((child) => terminate(child)))
  }
}

/**
 * By default the peer opens a connection for each call, and concurrent appends compete for SQLite's lock. It gets one
 * connection instead, on which appends take turns because transactions cannot overlap.
 */
export async function onSqlite(path: string, load: Load, seconds: number): Promise<number> {
  const peer = loadPeer('emmett-sqlite') as SqlitePeer
  const fileName = join(path, 'events.db')
  const connection = peer.sqliteConnection({ fileName })
  try {
    await connection.command('PRAGMA journal_mode = WAL')
    await connection.command('PRAGMA synchronous = FULL')
    const store = peer.getSQLiteEventStore({ fileName, connectionOptions: { singleton: true, connection } })
    let turn: Promise<unknown> = Promise.resolve()
    const appendToStream: Store['appendToStream'] = (...call) =>
      (turn = turn.then(() => store.appendToStream(...call))) as never
    return await load({ appendToStream, readStream: (...call) => store.readStream(...call) }, seconds)
  } finally {
    connection.close()
  }
}

/** One server with its default settings, on a Unix socket, and the peer's default pool of connections. */
export async function onPostgresql(path: string, load: Load, seconds: number): Promise<number> {
  const peer = loadPeer('emmett-postgresql') as PostgresqlPeer
  // The server may run as another user.
  await chmod(path, 0o755)
  await using server = await startPostgresql(path, [])
  const { host, user, database } = server.connection
  const store = peer.getPostgreSQLEventStore(`postgresql://${user}@localhost/${database}?host=${host}`)
  try {
    await store.schema.migrate()
    return await load(store, seconds)
  } finally {
    await store.close()
    // The peer's connections are still closing, and throw if the server stops first.
    await setTimeout(500)
  }
}

function loadPeer(name: string): unknown {
  const home = join(import.meta.dirname, '..', 'peers', name)
  try {
    return createRequire(join(home, 'package.json'))(`@event-driven-io/${name}`)
  } catch (cause) {
    throw new Error(`cannot load ${name}: run npm install --prefix ${home}`, { cause })
  }
}
