import { limitRepeats } from '@quorate/base'
import { type Address, rpcClient, TransportError } from '@quorate/transport'
import { tcp } from '@quorate/transport-tcp'
import { Caller } from '../../client/calls/caller.ts'
import { type Commands, commandsOf } from '../../client/calls/commands-of.ts'
import type {
  ClientChange,
  ClientChangesOptions,
  TableSelection,
} from '../../features/changes/client/client-change.ts'
import { ClientChanges } from '../../features/changes/client/client-changes.ts'
import type { Consuming } from '../../features/consumers/client/consumer.ts'
import { Consumers } from '../../features/consumers/client/consumers.ts'
import { loadEntity } from '../../client/events/load-entity.ts'
import { openReader } from '../../client/events/open-reader.ts'
import type { EventsOptions, EventStreams, SubscribeOptions } from '../../client/events/event-streams.ts'
import { comparingCaller } from '../../client/events/tags/comparing-caller.ts'
import { awaitPurge } from '../../client/calls/await-purge.ts'
import { clientClosed } from '../../client/calls/node-errors.ts'
import { Forwarder } from '../../client/calls/forwarder.ts'
import { overdueMs, overdueStepMs, Resends } from '../../client/calls/resends.ts'
import { remoteSurvey } from '../../features/consumers/consumer-reads.ts'
import { decodeRead, encodeRead } from '../../protocol/messages/read-message.ts'
import type { Execute } from '../../state-machine/commands/execute.ts'
import { Answer, type CommandRequest, errorOf, type Recipient } from '../../protocol/reply.ts'
import type { Complete, Definition, Entity } from '../../schema/definition/parts.ts'
import { engineOf } from '../../state-machine/engine.ts'
import { StoreError } from '../../errors.ts'
import { type ClientOptions, parseClientOptions } from './client-options.ts'
import { type ClientMembers, clientMembers } from './client-members.ts'
import { clientPages } from './client-pages.ts'
import { LeaderFinder } from './leader-finder.ts'
import type { KnownLeader } from '../../protocol/messages/leader-message.ts'
import { KnownNodes } from './known-nodes.ts'
import { NodeConnections, watchedTransport } from './node-connections.ts'
import { repeat } from './repeat.ts'
import { SteadyNode } from './steady-node.ts'
import { decodeView, encodeViewQuestion, type NodeView } from '../../protocol/messages/view-message.ts'
import type { StoreStatus } from '../../protocol/status.ts'
import { statusOf } from './status-of.ts'
import { Tracer } from '../../client/calls/tracer.ts'
import type { Ask } from '../../client/events/remote-pages.ts'
import { Transfer } from '../../client/events/transfer.ts'

/** The commands and events of a store, for a process that keeps no replica. */
export interface StoreClient<D extends Definition>
  extends Commands<D>, EventStreams<D>, Consuming<D>, AsyncDisposable {
  /**
   * Runs read-only commands on one node's image. It needs no leader, and may be stale. A node that is still loading
   * the store serves none. A result is older than an earlier one only if every reachable node is, and the client then warns
   * with STORE_NODE_BEHIND. It stays with the first of `peers` that responds, or else with a voter until a peer has caught up.
   *
   * @throws the command's `Refusal`; STORE_READ_ONLY: the command writes; STORE_UNREACHABLE; STORE_INPUT_INVALID,
   *   STORE_COMMAND_FAILED, STORE_CLOSED
   */
  readonly read: Execute<D>
  /**
   * Follows chosen tables and key prefixes. Each change leads to a committed state, and offsets never decrease unless the store has lost its log. The first change
   * includes every write that was committed before the iteration began.
   *
   * A change is a reset without `after`, after a restore, and when the node no longer knows what has changed. Other changes are
   * yielded only if they have rows. The iteration outlasts restarts, failovers and unreachable nodes, and logs its retries. If no
   * node has reached `after`, it waits, and warns with STORE_NODE_BEHIND. With an `authorization`, `rowNeeds` must allow each selection.
   *
   * @throws STORE_QUERY_INVALID, STORE_NOT_AUTHORIZED, STORE_MOVED, STORE_CLOSED. If no reachable node can serve it:
   *   STORE_TABLE_UNKNOWN, STORE_UPGRADE_PENDING (release 0.6 or earlier), STORE_RECORD_UNREADABLE (a row needs a newer
   *   definition), STORE_UNREACHABLE (a refused login)
   */
  changes<const Selection extends TableSelection<D>>(
    options: ClientChangesOptions<Selection>,
  ): AsyncIterable<ClientChange<D, Selection>>
  /**
   * One node's view of itself and of the quorum.
   *
   * @param address - @default one of `peers`: the one that `read` uses, if it responds
   * @throws STORE_UNREACHABLE
   */
  view(address?: Address): Promise<NodeView>
  /**
   * The status of one node: see `Store.status`. With an `authorization`, it needs `describe` on the `cluster`.
   *
   * @param address - @default one of `peers`: the one that `read` uses, if it responds
   * @throws STORE_UNREACHABLE, STORE_NOT_AUTHORIZED; STORE_UPGRADE_PENDING from a node of release 0.5 or earlier
   */
  status(address?: Address): Promise<StoreStatus>
  /** See `Store.purge`. With an `authorization`, it needs `alter` on the `cluster`. */
  purge(options?: { readonly signal?: AbortSignal }): Promise<void>
  /** Lists and changes the members. @throws STORE_CLOSED, and what `Members` throws */
  readonly members: ClientMembers
  /** Closes the connections. Pending calls reject with STORE_CLOSED or STORE_OUTCOME_UNKNOWN, and later ones with STORE_CLOSED. Idempotent. */
  close(): Promise<void>
}

/**
 * Creates a client for the commands of a store, for CLIs and short-lived functions. As on a node, a command runs once,
 * on the leader's latest state. The client connects at the first call.
 *
 *     await using client = connectStore({ flags, raise }, { peers: ['a:7000', 'b:7000', 'c:7000'] })
 *     await client.execute.raise({ name: 'new-checkout', by: 20 })
 *
 * @throws STORE_DEFINITION_INVALID; TypeError for invalid options
 */
export function connectStore<D extends Definition>(
  definition: D & Complete<D>,
  options: ClientOptions,
): StoreClient<D> {
  const {
    clock,
    random,
    logger,
    commandTimeoutMs,
    peers,
    clusterId,
    transport = tcp({ clock, logger }),
    credentials,
  } = parseClientOptions(options)
  const engine = engineOf<D>(definition)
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
    timeoutMs: commandTimeoutMs,
  })
  const nodes: KnownNodes = new KnownNodes({ peers: Object.values(peers), connections, clock, logger })
  const { places, ask, askOwn, askPlace } = nodes

  const resends = new Resends(clock)
  let leader: KnownLeader | undefined
  /** The last failure of a request, until its node or the leader responds. */
  let failure: { readonly address: Address; readonly error: Error } | undefined
  const noting = async <Response>(address: Address, request: Promise<Response>): Promise<Response> => {
    try {
      const response = await request
      if (failure?.address === address) failure = undefined
      return response
    } catch (error) {
      failure = { address, error: error as Error }
      throw error
    }
  }
  let memberRequests = 0
  const finder = new LeaderFinder({
    places,
    clock,
    isNeeded: (): boolean => !caller.isIdle || memberRequests > 0,
    isUnlisted: (address) => nodes.store.voters.length > 0 && !nodes.store.voters.includes(address),
    ask: (address) => noting(address, nodes.leaderAt(address)),
    onFound: (found, isLate, showsLoss, askedMs) => {
      // Each client listener names its own address. Every call moves there, or new calls would overtake those in flight.
      if (
        found.term !== leader?.term ||
        found.leaderId !== leader.leaderId ||
        found.address !== leader.address
      ) {
        leader = found
        return caller.leadership({ ...found, isOwn: false })
      }
      if (showsLoss) resends.lost()
      // After a late response the link is slow, and sending the calls again would make it slower.
      if (!isLate) caller.resendOverdue(askedMs)
      if (caller.isRefused) finder.search()
    },
  })
  const forwarder = new Forwarder(
    async (leaderId, request) => {
      if (leader?.leaderId !== leaderId)
        throw new TransportError('TRANSPORT_UNREACHABLE', `the address of node ${leaderId} is unknown`)
      const addressed = leader
      // A silent leader may have been replaced.
      const late = repeat(clock, overdueMs, overdueStepMs, () => {
        // Calls that have moved to another leader have new timers.
        if (leader === addressed) finder.search()
      })
      try {
        return await noting(leader.address, askOwn(leader.address, request))
      } finally {
        late()
      }
    },
    undefined,
    transport.maxFrameBytes,
  )
  /** Until a node names a leader again, nothing is sent, so that a call that times out was certainly not executed. */
  const loseLeader = (addressed: KnownLeader | undefined, term: number): void => {
    if (leader === addressed) {
      leader = undefined
      caller.leadership({ term, leaderId: undefined, isOwn: false })
    }
    finder.search()
  }
  const send = (leaderId: number, request: CommandRequest, recipient: Recipient): void => {
    const addressed = leader
    forwarder.forward(leaderId, request, {
      resolve(reply) {
        failure = undefined
        // A peer may be the target of the move.
        const hasMoved = reply.kind === 'failed' && reply.code === 'STORE_MOVED'
        if (reply.kind === 'not-leader' || hasMoved) finder.search()
        else if (reply.kind === 'outcome-unknown') loseLeader(addressed, request.term)
        // A client has no image that must catch up before the result is returned.
        recipient.resolve(reply.kind === 'answered' ? new Answer(reply.answer, 0, reply.times) : reply)
      },
      reject(error) {
        loseLeader(addressed, request.term)
        recipient.reject(error)
      },
    })
  }
  const caller = new Caller({
    clock,
    random,
    timeoutMs: commandTimeoutMs,
    offset: () => 0,
    send,
    resends,
    explain: () => {
      const facts = [
        leader && `the leader is at ${leader.address}`,
        failure && `last failure, at ${failure.address}: ${failure.error.message}`,
      ].filter((fact) => fact !== undefined)
      return facts.length === 0 ? undefined : { text: facts.join('; '), cause: failure?.error }
    },
    pausedUntilMs: () => nodes.surveyEndMs,
  })

  const steady = new SteadyNode(places, askPlace, nodes.lost.preferredTo)
  const readerOn = (askNode: Ask) => ({
    call: async <Answer>(
      command: string,
      input: Uint8Array,
      take: (answer: Uint8Array) => Answer,
      callOptions?: object,
    ) => {
      if (callOptions !== undefined)
        throw new StoreError(
          'STORE_INPUT_INVALID',
          `${command}: a read takes no options; call it with \`execute\``,
        )
      const reply = decodeRead(await askNode(encodeRead({ command, input })))
      if (reply.kind === 'failed') throw errorOf(command, reply)
      return take(reply.answer)
    },
  })
  const reader = readerOn((message) => nodes.reads.read(steady, message))
  const pacing = { clock, logger: limitRepeats(logger, clock), timeoutMs: commandTimeoutMs }
  const surveys = new Transfer({ ...pacing, ask: steady.ask.bind(steady) })
  const peer = new SteadyNode(Object.values(peers), ask)
  const nodeAt = (address?: Address): SteadyNode<Address> =>
    address === undefined ? peer.beside(steady) : new SteadyNode([address], ask)

  const closed = new AbortController()
  const members = clientMembers({
    clock,
    timeoutMs: commandTimeoutMs,
    signal: closed.signal,
    leaderAddress: () => leader?.address,
    search: () => finder.search(),
    whileWaiting: (request) => {
      memberRequests += 1
      return request.finally(() => (memberRequests -= 1))
    },
    send: askOwn,
  })

  const source = clientPages(places, askPlace, pacing, closed.signal, nodes.lost.preferredTo)
  const isClosed = (): boolean => closed.signal.aborted
  const found = <Result>(call: Promise<Result>): Promise<Result> => {
    if (leader === undefined) finder.search()
    return call
  }
  const ports = {
    catalog: engine.events,
    source,
    isRemote: true,
    waitMs: commandTimeoutMs / 2,
    clock,
    random,
    logger: pacing.logger,
  }
  const finding: Pick<Caller, 'call'> = { call: (...request) => found(caller.call(...request)) }
  let erasures = 0
  const { reader: events, comparison } = openReader({
    ...ports,
    commandTimeoutMs,
    caller: finding,
    isClosed,
    lastErasure: () => erasures,
    moves: () => nodes.store.moves,
  })
  const comparing = comparingCaller(finding, { ...ports, comparison, reader: events })
  const call: Caller['call'] = (command, input, take, callOptions) => {
    const result = comparing.call(command, input, take, callOptions)
    return callOptions?.erase === undefined ? result : result.finally(() => (erasures += 1))
  }

  const tracer = new Tracer({ clock, logger })
  const consumers = new Consumers({
    ...ports,
    engine,
    reader: events,
    caller: { call },
    survey: remoteSurvey(readerOn(surveys.once).call),
    isFromNode: false,
    logger,
    tracer,
  })

  const changes = new ClientChanges({
    ...pacing,
    random,
    tables: engine.tables,
    moves: () => nodes.store.moves,
    places,
    closed: closed.signal,
    namesLeader: nodes.namesLeader,
    ask: async (address, message, timeoutMs, verifies) => {
      closed.signal.throwIfAborted()
      const node = new SteadyNode([address], verifies ? askPlace : nodes.poll)
      return node.ask(message, timeoutMs)
    },
  })

  let closing: Promise<void> | undefined
  const close = async (): Promise<void> => {
    const why = clientClosed()
    finder.close()
    closed.abort(why)
    caller.close(why)
    await connections.close()
  }
  const closeOnce = (): Promise<void> => (closing ??= consumers.closeBefore(close))
  return {
    ...commandsOf(engine, { call }, { logger, tracer }),
    consume: consumers.start,
    consumers: consumers.management,
    events: (query?: EventsOptions) => events.events(query) as AsyncIterable<any>,
    subscribe: (query?: SubscribeOptions) => events.subscribe(query) as AsyncIterable<any>,
    load: (entity: Entity<unknown, never>, key?: unknown) =>
      loadEntity({ plans: engine.entities, reader: events, ports }, entity, key),
    read: commandsOf(engine, reader, { logger, tracer }).execute,
    changes: (chosen) => changes.read(chosen),
    purge: ({ signal } = {}) => awaitPurge(finding, clock, signal),
    view: async (address) => decodeView(await nodeAt(address).ask(encodeViewQuestion())),
    status: (address) => statusOf(nodeAt(address)),
    members,
    close: closeOnce,
    [Symbol.asyncDispose]: closeOnce,
  }
}
