import type { NodeId } from '@quorate/raft'
import type { Store, StoreMetrics } from '@quorate/store'
import { backpressureLimits, connectWithLimits, engineOf, StoreNode } from '@quorate/store/internal'
import { largeResultBytes } from '@quorate/transport/internal'
import type { ResponseQueue } from '../../machine/response-queues.ts'
import { Streams } from '../../machine/streams.ts'
import type { Journal } from '../definition.ts'
import { Quorum } from '../quorum.ts'
import { clusterId, type Site } from '../site.ts'
import { nodeLimits } from '../voter.ts'
import { BurstCaller, type Call } from './caller.ts'
import { type BurstDefinition, burstDefinition } from './definition.ts'
import { drawPlan, type Plan } from './plan.ts'
import { withRequestLimit } from './request-limit.ts'

/** Longer than any stall that the checks accept, so that no timeout ends one. */
const commandTimeoutMs = 60_000
const clientListenerOf = (id: NodeId): string => `clients of ${id}`
/** For the small responses in a queue, which never wait. */
const slackBytes = 8_192
const unsentRule = 'unsent results stay within the limits'

/** Three voters and their callers, with small limits. It checks what the leader and its connections hold. */
export class BurstCluster {
  readonly plan: Plan
  readonly streams: Streams
  readonly quorum: Quorum
  readonly callers: BurstCaller[] = []
  readonly calls: Call[] = []
  /** The gauge `store_deferred_commands` of each node. */
  readonly deferred: Map<NodeId, number> = new Map()
  hasDeferred = false
  hasClosedGate = false
  readonly #site: Site
  readonly #definition = burstDefinition((number) => this.#ran(this.calls[number]!))

  constructor(site: Site) {
    const plan = (this.plan = drawPlan(site.random))
    this.#site = site
    site.trace(0, 'start', JSON.stringify(plan))
    this.streams = new Streams(site.time, {
      ...plan,
      // A relay's results do not wait for room, and would close a channel.
      queuesAt: (address) => (isRelay(address) ? { ...plan.queues, kind: 'socket' } : plan.queues),
      onQueued: (...response) => this.#queued(...response),
    })
    this.quorum = new Quorum(site, {
      link: (id, clock) => ({
        transport: withRequestLimit(this.streams.transport(id, clock), plan.relayLimit),
        clientListeners: [{ listen: clientListenerOf(id) }],
        commandTimeoutMs,
      }),
      open: async (id, { log, authorization, ...ports }) => {
        const node = new StoreNode<BurstDefinition>({
          ...ports,
          authorization,
          engine: engineOf(this.#definition),
          ordering: log,
          limits: { ...nodeLimits, maxFrameBytes: 262_144, backpressure: plan.limits },
          commandTimeoutMs,
          metrics: this.#metricsOf(id),
        })
        await node.open()
        return node as unknown as Store<Journal>
      },
    })
  }

  /** Starts a client, and resolves when it has found the leader. @param relayId - the only node that it reaches, if any */
  async addCaller(relayId: NodeId | undefined, requestLimit: number): Promise<BurstCaller> {
    const site = this.#site
    const id = 101 + this.callers.length
    const ports = site.portsOf(id)
    const options = {
      ...ports,
      clusterId,
      commandTimeoutMs,
      peers: relayId === undefined ? site.voterIds.map(String) : [clientListenerOf(relayId)],
      transport: withRequestLimit(this.streams.transport(id, ports.clock), requestLimit),
    }
    const client = connectWithLimits<BurstDefinition>(this.#definition, options, this.plan.limits)
    const caller = new BurstCaller({
      site,
      id,
      clock: ports.clock,
      client,
      calls: this.calls,
      releasesResults: this.plan.limits.sentBytes < backpressureLimits.sentBytes,
    })
    this.callers.push(caller)
    site.trace(id, 'start', `at ${options.peers.join(', ')}, with at most ${requestLimit} requests`)
    await site.finish('a first command', client.execute.count({}))
    return caller
  }

  /** Breaks the connections of the process `id`. A node's also carry the calls that it relays. */
  reset(id: NodeId, isDead = false): void {
    const isNode = this.#site.voterIds.includes(id)
    for (const caller of this.callers) caller.isDisturbed ||= isNode || caller.id === id
    if (isDead) this.deferred.delete(id)
    this.streams.reset(id, isDead)
  }

  #metricsOf(id: NodeId): StoreMetrics {
    const set: StoreMetrics['set'] = (name, value) => {
      if (name !== 'store_deferred_commands') return
      this.deferred.set(id, value)
      this.hasDeferred ||= value > 0
    }
    return { set, add() {}, record() {} }
  }

  #ran(call: Call): void {
    const { caller } = call
    const { sessionBytes, totalBytes, ownBytes } = this.plan.limits
    const sound = this.callers.filter(({ isDisturbed }) => !isDisturbed)
    const inTransit = this.streams.responseBytes
    // A lost result may take no room, and a channel may hold one response outside of its queue.
    if (call.roomBytes > 0 && !caller.isDisturbed && this.plan.queues.kind === 'socket') {
      const own = caller.uncollectedBytes - inTransit
      const all = sound.reduce((sum, { uncollectedBytes }) => sum + uncollectedBytes, 0) - inTransit
      const what = (): string =>
        `call ${call.number} runs beside ${own} bytes of its client, and ${all} of all`
      this.#site.expect(own < sessionBytes && (own < ownBytes || all < totalBytes), unsentRule, what)
    }
    this.#site.trace(caller.id, 'apply', `${call.kind} ${call.number}`)
    caller.ran(call)
  }

  #queued({ queuedBytes, gate }: ResponseQueue, bytes: number, address: string, clientId: NodeId): void {
    const { kind, limits, maxWriteQueueBytes } = this.plan.queues
    const earlierBytes = queuedBytes - bytes
    this.hasClosedGate ||= gate.waiting > 0
    if (isRelay(address)) return
    const maxBytes =
      kind === 'socket'
        ? maxWriteQueueBytes * limits.queueShare + limits.bytesPerTurn
        : maxWriteQueueBytes * limits.smallResultShare
    const hasGivenWay =
      kind === 'stale' || (kind === 'channel' && this.streams.hasStopped(clientId, limits.patiencesMs[1]!))
    this.#site.expect(
      bytes < largeResultBytes || earlierBytes <= maxBytes + slackBytes || hasGivenWay,
      unsentRule,
      () => `${address} queues a result behind ${earlierBytes} bytes for ${clientId}`,
    )
    if (kind === 'socket' || earlierBytes === 0 || queuedBytes <= maxWriteQueueBytes) return
    // As a `MessageLink` does.
    this.#site.reach.queuesOverflowed += 1
    this.reset(clientId)
  }
}

function isRelay(address: string): boolean {
  return Number.isNaN(Number(address))
}
