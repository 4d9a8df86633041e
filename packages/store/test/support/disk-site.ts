import { silentLogger } from '@quorate/base'
import { closers } from '@quorate/base/internal'
import { memoryNetwork } from '@quorate/transport-memory'
import type { Test } from 'tap'
import { connectStore, openStore, type Store } from '../../src/index.ts'
import type { Any } from '../../src/schema/definition/any.ts'
import { counted } from './client-site.ts'

/** Nodes `n1`, `n2` and so on with real directories, and their clients, for a file in virtual time. */
export function diskSite(t: Test, latencyMs: number) {
  const opened = closers()
  const root = t.testdir()
  t.teardown(() => opened.closeAll())
  const network = memoryNetwork({ latencyMs })
  const optionsOf = (id: number, voters: readonly number[]) => ({
    path: `${root}/${id}`,
    id,
    peers: Object.fromEntries(voters.map((voter) => [voter, `n${voter}`])),
    listen: `n${id}`,
    transport: network.transport(`n${id}`),
    logger: silentLogger,
  })
  const open = async (id: number, voters: readonly number[], more: Any = {}) =>
    opened.add(await openStore(counted, { ...optionsOf(id, voters), ...more }))
  /** An observer without a directory. */
  const observe = async (id: number, voters: readonly number[], more: Any = {}) => {
    const { peers, transport, logger } = optionsOf(id, voters)
    return opened.add(await openStore(counted, { peers, transport, logger, ...more }))
  }
  const connect = (...peers: string[]) =>
    opened.add(connectStore(counted, { peers, transport: network.transport('client'), logger: silentLogger }))
  return { root, network, optionsOf, open, observe, connect }
}

/** The ids of a node's notes, in a linearizable read. */
export async function notesOf(store: Store<typeof counted>): Promise<number[]> {
  await store.barrier()
  return Array.from(store.image.notes, ({ id }) => id)
}

/** The ids of the voters, as the leader has them. */
export async function votersOf(store: Store<typeof counted>): Promise<number[]> {
  return (await store.members.list()).flatMap(({ id, isVoter }) => (isVoter ? [id] : []))
}

/** Closes nodes in the given order. */
export async function closeAll(stores: readonly Store<typeof counted>[]): Promise<void> {
  for (const store of stores) await store.close()
}
