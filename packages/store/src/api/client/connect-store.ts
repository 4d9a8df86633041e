import { limitRepeats } from '@quorate/base/internal'
import { rpcClient } from '@quorate/transport'
import { tcp } from '@quorate/transport-tcp'
import { awaitPurge } from '../../client/calls/await-purge.ts'
import { commandsOf } from '../../client/calls/commands-of.ts'
import { clientClosed } from '../../client/calls/node-errors.ts'
import { Tracer } from '../../client/calls/tracer.ts'
import type { EventsOptions, SubscribeOptions } from '../../client/events/event-streams.ts'
import { loadEntity } from '../../client/events/load-entity.ts'
import { ClientChanges } from '../../features/changes/client/client-changes.ts'
import { Consumers } from '../../features/consumers/client/consumers.ts'
import { type BackpressureLimits, backpressureLimits } from '../../protocol/backpressure-limits.ts'
import type { Complete, Definition, Entity } from '../../schema/definition/parts.ts'
import { passiveEngineOf } from '../../state-machine/engine.ts'
import { clientEvents } from './client-events.ts'
import { clientMembers } from './client-members.ts'
import { type ClientOptions, parseClientOptions } from './client-options.ts'
import { clientReads } from './client-reads.ts'
import { closingClock } from './closing-clock.ts'
import { KnownNodes } from './known-nodes.ts'
import { LeaderRoute } from './leader-route.ts'
import { NodeConnections, watchedTransport } from './node-connections.ts'
import { SteadyNode } from './steady-node.ts'
import type { StoreClient } from './store-client.ts'

/**
 * Creates a client for the commands of a store, for CLIs and short-lived functions. As on a node, a command runs once,
 * on the leader's latest state. The client connects at the first call.
 *
 * @throws STORE_DEFINITION_INVALID; TypeError for invalid options
 * @example
 * ```ts
 * import { command, connectStore, table } from '@quorate/store'
 * import { z } from 'zod'
 *
 * const flags = table(1, { name: z.string(), on: z.boolean() }, { key: 'name' })
 * const turn = command({ flags }, flags.fields, (tx, flag) => tx.flags.set(flag))
 * await using client = connectStore({ flags, turn }, { peers: ['a:7000', 'b:7000', 'c:7000'] })
 * await client.execute.turn({ name: 'dark-mode', on: true })
 * ```
 */
export function connectStore<D extends Definition>(
  definition: D & Complete<D>,
  options: ClientOptions,
): StoreClient<D> {
  return connectWithLimits<D>(definition, options, backpressureLimits)
}

/** {@link connectStore} for the simulator. */
export function connectWithLimits<D extends Definition>(
  definition: D & Complete<D>,
  options: ClientOptions,
  limits: BackpressureLimits,
): StoreClient<D> {
  const given = parseClientOptions(options)
  const { clock, random, logger, commandTimeoutMs: timeoutMs, clusterId, credentials } = given
  const transport = given.transport ?? tcp({ clock, logger })
  const peers = Object.values(given.peers)
  const engine = passiveEngineOf<D>(definition)
  const closing = new AbortController()
  const closed = closing.signal
  const pauses = closingClock(clock, closed)
  const pacing = { clock, logger: limitRepeats(logger, clock), timeoutMs }
  const tracer = new Tracer({ clock, logger })

  const connections = new NodeConnections({
    connect: (address) =>
      rpcClient({
        transport: watchedTransport(transport, () => nodes.disconnected(address)),
        address,
        clock,
        random,
        logger,
        ...(credentials && { credentials }),
      }),
    clusterId,
    timeoutMs,
  })
  const nodes: KnownNodes = new KnownNodes({ peers, connections, clock, logger })
  const leader = new LeaderRoute({
    nodes,
    clock,
    random,
    timeoutMs,
    maxFrameBytes: transport.maxFrameBytes,
    limits,
  })
  const reads = clientReads(nodes, peers, pacing)
  const { ports, reader, caller } = clientEvents({
    ...pacing,
    catalog: engine.events,
    nodes,
    leader,
    random,
    closed,
    pauses,
  })
  const { survey } = reads
  const consumers = new Consumers({
    ...ports,
    engine,
    reader,
    caller,
    survey,
    isFromNode: false,
    logger,
    tracer,
  })
  const changes = new ClientChanges({
    ...pacing,
    random,
    closed,
    tables: engine.tables,
    places: nodes.places,
    moves: () => nodes.store.moves,
    namesLeader: nodes.namesLeader,
    ask: (address, message, limitMs, verifies) =>
      new SteadyNode([address], verifies ? nodes.askPlace : nodes.poll).ask(message, limitMs),
  })

  let whenClosed: Promise<void> | undefined
  const close = (): Promise<void> =>
    (whenClosed ??= consumers.closeBefore(() => {
      const why = clientClosed()
      leader.close(why)
      closing.abort(why)
      return connections.close()
    }))
  return {
    ...commandsOf(engine, caller, { tracer }),
    consume: consumers.start,
    consumers: consumers.management,
    events: (query?: EventsOptions) => reader.events(query) as AsyncIterable<any>,
    subscribe: (query?: SubscribeOptions) => reader.subscribe(query) as AsyncIterable<any>,
    load: (entity: Entity<unknown, never>, key?: unknown) =>
      loadEntity({ plans: engine.entities, reader, ports }, entity, key),
    read: commandsOf(engine, reads.reader, { tracer }).execute,
    changes: (chosen) => changes.read(chosen),
    purge: ({ signal } = {}) => awaitPurge(leader, pauses, signal),
    view: reads.view,
    status: reads.status,
    members: clientMembers({
      clock,
      timeoutMs,
      signal: closed,
      leader,
      places: nodes.places,
      send: nodes.askOwn,
    }),
    close,
    [Symbol.asyncDispose]: close,
  }
}
