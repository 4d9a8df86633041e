/** A store whose inputs and results have any size. */
import { command, connectStore, openStore, type StoreClient, table } from '@quorate/store'
import { z } from 'zod'
import type { World } from '../world.ts'
import { type ChannelOptions, channels } from './channels.ts'

const rows = table(1, { id: z.int() }, { key: 'id' })
const call = { id: z.int(), text: z.string(), resultBytes: z.int() }

function definitionOf(world: World) {
  const result = (bytes: number): string => (world.called(), 'x'.repeat(bytes))
  return {
    rows,
    get: command({}, call, (_, { resultBytes }) => result(resultBytes)),
    put: command({ rows }, call, (tx, { id, resultBytes }) => (tx.rows.set({ id }), result(resultBytes))),
  }
}

export type LargeClient = StoreClient<ReturnType<typeof definitionOf>>

export function callOf(id: number, inputBytes: number, resultBytes: number) {
  return { id, text: 'y'.repeat(inputBytes), resultBytes }
}

/** Opens a single voter, and a client that reaches it over such channels, or through an observer. Closes all after `work`. */
export async function overChannels(
  world: World,
  name: string,
  options: ChannelOptions & { readonly hasRelay?: boolean },
  work: (client: LargeClient) => Promise<unknown>,
): Promise<void> {
  const definition = definitionOf(world)
  const transportOf = channels(world, options)
  const on = (host: string) => ({
    ...world.ports(host),
    transport: transportOf(host),
    peers: { 1: 'node-1:7000' },
    commandTimeoutMs: 20_000,
  })
  const own = { id: 1, path: world.path(name), raft: { metrics: world.metrics } }
  const node = world.watch(await openStore(definition, { ...on('node-1'), ...own }))
  const clientListeners = [{ listen: 'relay:7000' }]
  const relay =
    options.hasRelay && world.own(await openStore(definition, { ...on('relay'), clientListeners }))
  const client = world.own(
    connectStore(definition, { ...on('client'), ...(relay && { peers: ['relay:7000'] }) }),
  )
  await client.execute.get(callOf(0, 0, 0))
  await client.read.get(callOf(0, 0, 0))
  await world.step(name, () => work(client))
  await world.close(client)
  if (relay) await world.close(relay)
  await world.close(node)
}
