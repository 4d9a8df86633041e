import { kafkaCodeName } from '@quorate/kafka-protocol'
import type { ClusterView } from '../../src/consumer-groups/context.ts'
import { isFailure } from '../../src/failure.ts'
import type {
  GroupEvent,
  JoinRequest,
  RequestEvent,
  RequestOf,
  RequestType,
  ResponseOf,
} from '../../src/groups/events.ts'
import { GroupMachine } from '../../src/groups/group-machine.ts'
import { decodeRecord, encodeRecord } from '../../src/groups/records.ts'
import type { DriverEvent } from '../../src/machine/machine.ts'
import type { EncodedRecord } from '../../src/machine/record-layout.ts'
import { type KafkaSettings, kafkaSettings, type Settings } from '../../src/settings.ts'

/** A request. `status` is `waiting` until the machine has responded, and then the name of the error code. */
export interface Pending<Type extends RequestType> {
  status: string
  response: Exclude<ResponseOf<Type>, { readonly error: string }>
}

export const sessionTimeoutMs = 10_000
export const rebalanceTimeoutMs = 30_000

/** Drives a GroupMachine with a manual clock and a log in memory. It delivers ticks only when the machine has asked for them. */
export class Harness {
  readonly log: EncodedRecord[] = []
  readonly waiting = new Map<number, Pending<RequestType>>()
  nowMs = 0
  readonly #settings: Settings
  readonly #cluster: ClusterView | undefined
  #machine: GroupMachine
  #wakeAtMs = Infinity
  #count = 0

  constructor({ maxBatchBytes, ...settings }: Partial<Settings> = {}, cluster?: ClusterView) {
    this.#cluster = cluster
    this.#settings = {
      ...kafkaSettings.parse({ groupInitialRebalanceDelayMs: 0, ...settings }),
      ...(maxBatchBytes && { maxBatchBytes }),
    }
    this.#machine = new GroupMachine(this.#settings, cluster)
  }

  feed(event: DriverEvent | GroupEvent): void {
    const effects = this.#machine.step(event, { nowMs: this.nowMs, wallTimeMs: this.nowMs })
    this.log.push(...effects.records.map(encodeRecord))
    this.#wakeAtMs = Math.min(this.#wakeAtMs, effects.wakeAtMs)
    for (const { ticket, response } of effects.responses) {
      const pending = this.waiting.get(ticket)
      if (pending === undefined) throw new Error(`request ${ticket} got a second response`)
      this.waiting.delete(ticket)
      const { errorCode = 0 } = (response ?? {}) as { errorCode?: number }
      Object.assign(pending, {
        response,
        status: isFailure(response) ? response.error : kafkaCodeName(errorCode),
      })
    }
  }

  send<Type extends RequestType>(type: Type, request: Omit<RequestOf<Type>, 'groupId'>): Pending<Type> {
    const pending = { status: 'waiting' } as Pending<Type>
    const ticket = this.#count++
    this.waiting.set(ticket, pending)
    this.feed({ type, ticket, request: { groupId: 'g', ...request } } as RequestEvent)
    return pending
  }

  advance(ms: number): void {
    const endMs = this.nowMs + ms
    while (this.#wakeAtMs <= endMs) {
      this.nowMs = Math.max(this.nowMs, this.#wakeAtMs)
      this.#wakeAtMs = Infinity
      this.feed({ type: 'tick' })
    }
    this.nowMs = endMs
  }

  /** Removes the records that later ones replace, and the tombstones, as compaction would. */
  compact(): void {
    const last = new Map(this.log.map((record) => [Buffer.from(record.key!).toString('hex'), record]))
    const kept = new Set([...last.values()].filter(({ value }) => value !== null))
    this.log.splice(0, Infinity, ...this.log.filter((record) => kept.has(record)))
  }

  /** Replaces the machine with one that is loaded from the log, as another broker would. */
  failOver(): void {
    this.#machine = new GroupMachine(this.#settings, this.#cluster)
    for (const record of this.log) this.#machine.replay(decodeRecord(record)!)
    this.waiting.clear()
    this.#wakeAtMs = Infinity
    this.feed({ type: 'loaded' })
  }

  /** Joins in version 3, where a new member gets its id with the result. The id is `NAME-1`, or `NAME-` and the given nonce. */
  join(name: string, request: Partial<JoinRequest> = {}): Pending<'join'> {
    return this.send('join', {
      version: 3,
      clientId: name,
      clientHost: '/127.0.0.1',
      nonce: '1',
      memberId: '',
      groupInstanceId: null,
      sessionTimeoutMs,
      rebalanceTimeoutMs,
      protocolType: 'consumer',
      protocols: protocols('range'),
      reason: null,
      ...request,
    })
  }

  rejoin(name: string, request: Partial<JoinRequest> = {}): Pending<'join'> {
    return this.join(name, { memberId: `${name}-1`, ...request })
  }

  sync(memberId: string, generationId: number, shares: Record<string, string> = {}): Pending<'sync'> {
    const assignments = Object.entries(shares).map(([id, text]) => ({
      memberId: id,
      assignment: Buffer.from(text),
    }))
    return this.send('sync', {
      memberId,
      generationId,
      groupInstanceId: null,
      protocolType: null,
      protocolName: null,
      assignments,
    })
  }

  heartbeat(memberId: string, generationId: number, groupInstanceId: string | null = null): string {
    return this.send('heartbeat', { memberId, generationId, groupInstanceId }).status
  }

  commit(memberId: string, generationId: number, offset: number, topic = 't'): string {
    const offsets = [
      { topic, topicId: topic.repeat(21) + 'A', partition: 0, offset, leaderEpoch: -1, metadata: '' },
    ]
    return this.send('commit', { memberId, generationId, groupInstanceId: null, offsets }).status
  }

  offsets(): string {
    return this.send('fetchOffsets', {})
      .response.map(({ topic, offset }) => `${topic}=${offset}`)
      .join()
  }

  /** The state and the member ids. */
  describe(): string {
    const { status, response } = this.send('describe', {})
    return status === 'NONE'
      ? [response.groupState, ...response.members!.map(({ memberId }) => memberId)].join(' ')
      : status
  }
}

/** Protocols whose subscription is to topic `t`. */
export function protocols(...names: string[]): JoinRequest['protocols'] {
  return names.map((name) => ({ name, metadata: Buffer.from('000000000001000174', 'hex') }))
}

/** A stable group in generation 2, with the leader `a-1` and the follower `b-1`. */
export function stablePair({
  isStatic = false,
  settings = {},
}: { isStatic?: boolean; settings?: KafkaSettings } = {}): Harness {
  const group = new Harness(settings)
  const identity = (name: string) => ({ groupInstanceId: isStatic ? name : null })
  group.join('a', identity('a'))
  group.join('b', identity('b'))
  group.rejoin('a', identity('a'))
  group.sync('b-1', 2)
  group.sync('a-1', 2, { 'a-1': 'left', 'b-1': 'right' })
  return group
}
