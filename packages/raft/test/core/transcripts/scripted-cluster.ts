import type { Batch, EpochStart, HardState, LogWrite } from '@quorate/base'
import type { CoreConfig } from '../../../src/core/config.ts'
import { votersIn } from '../../../src/core/control-records.ts'
import type { Effect } from '../../../src/core/effects.ts'
import type { BatchesSent, Event } from '../../../src/core/events.ts'
import type { VoterHistoryStart } from '../../../src/core/voters/voter-history.ts'
import type { RaftRequest, RaftResponse } from '../../../src/messages.ts'
import type { DeliveryFailure } from '../../../src/ports.ts'
import { CoreHarness } from '../harness.ts'
import { describeAnswer, describeRequest, describeWrite, type Line } from './lines.ts'
import { ScriptedWindows } from './scripted-windows.ts'

/** What travels: a question, an answer, or word that there will be none. */
interface Message {
  readonly from: number
  readonly to: number
  /** The requester's incarnation and correlation id. */
  readonly incarnation: number
  readonly correlationId: number
  readonly body:
    | { readonly request: RaftRequest }
    | { readonly response: RaftResponse }
    | { readonly failure: DeliveryFailure }
}

type Asked = Pick<Message, 'from' | 'incarnation' | 'correlationId'>

/** A node: its disk stays, the rest goes with its process. */
interface ScriptedNode {
  readonly id: number
  incarnation: number
  directoryId: string
  node: CoreHarness | undefined
  windows?: ScriptedWindows
  disk: { readonly batches: readonly Batch[]; readonly hardState: HardState }
  /** The log and the hard state with what is not durable yet. */
  batches: readonly Batch[]
  hardState: HardState
  writes: { readonly id: number; readonly write: LogWrite }[]
  held: Effect[]
  lastWritten: number
  /** Requests it has not answered, by the id its core knows them by. */
  readonly asked: Map<number, Asked>
  seen: string
}

/** A cluster of cores in which nothing happens unless the script says so, and everything they do becomes a line. */
export class ScriptedCluster {
  readonly #nodes = new Map<number, ScriptedNode>()
  readonly #voters: readonly number[]
  readonly #config: Partial<CoreConfig>
  /** Whether the logs name no voters at first, as before the quorum begins. */
  readonly #isNew: boolean
  readonly #isolated = new Set<number>()
  #messages: Message[] = []
  #nowMs = 0
  #requestId = 1_000
  #lines: Line[] = []

  constructor(
    voters: readonly number[],
    observers: readonly number[],
    config: Partial<CoreConfig>,
    isNew: boolean,
  ) {
    this.#voters = voters
    this.#config = config
    this.#isNew = isNew
    for (const id of [...voters, ...observers]) {
      const disk = { batches: [], hardState: isNew ? { epoch: 0 } : { epoch: 0, quorumId: 'q' } }
      const rest = { ...disk, writes: [], held: [], lastWritten: 0, asked: new Map(), seen: '' }
      this.#nodes.set(id, { id, incarnation: 0, directoryId: `d${id}`, node: undefined, disk, ...rest })
    }
    for (const id of this.#nodes.keys()) this.start(id)
  }

  /** Milliseconds since the script began. */
  get nowMs(): number {
    return this.#nowMs
  }

  get ids(): readonly number[] {
    return [...this.#nodes.keys()]
  }

  /** What happened since the last call. */
  takeLines(): readonly Line[] {
    const lines = this.#lines
    this.#lines = []
    return lines
  }

  /** A process starts on the disk of `id`. */
  start(id: number): void {
    const scripted = this.#node(id)
    const { batches, hardState } = scripted.disk
    const last = batches.at(-1)
    Object.assign(scripted, {
      incarnation: scripted.incarnation + 1,
      ...scripted.disk,
      writes: [],
      held: [],
      lastWritten: 0,
      seen: '',
    })
    if (this.#config.pipelinesFetches === true) scripted.windows = new ScriptedWindows()
    scripted.node = new CoreHarness({
      config: { id, directoryId: scripted.directoryId, contacts: this.#voters, ...this.#config },
      voters: this.#voters,
      ...(this.#isNew ? { history: this.#historyIn(batches) } : {}),
      hardState,
      endOffset: last === undefined ? 0 : last.baseOffset + last.count,
      epochs: epochsOf(batches),
      // So that the first voter stands first, and nobody at the same time.
      random: () => (id % 10) / 10,
      nowMs: this.#nowMs,
    })
    this.#look(scripted)
  }

  /** The process of `id` dies. What it was asked breaks off, and what was not durable is lost. */
  crash(id: number): void {
    const scripted = this.#node(id)
    scripted.node = undefined
    this.#line({ node: id, event: 'crash' })
    for (const { from, incarnation, correlationId } of scripted.asked.values()) {
      this.#messages.push({
        from: id,
        to: from,
        incarnation,
        correlationId,
        body: { failure: 'disconnected' },
      })
    }
    scripted.asked.clear()
  }

  /** `id`, which is not running, gets an empty disk, and is set up as it was in the beginning. */
  format(id: number): void {
    const scripted = this.#node(id)
    if (scripted.node !== undefined) throw new Error(`node ${id} is running`)
    scripted.disk = { batches: [], hardState: { epoch: 0 } }
    scripted.directoryId += ', anew'
    this.#line({ node: id, event: 'format' })
  }

  /** Time passes up to what `id` waits for, and only it notices. */
  timeout(id: number): void {
    const deadlineMs = this.#node(id).node?.core.deadlineMs ?? Infinity
    if (deadlineMs === Infinity) throw new Error(`node ${id} waits for nothing`)
    this.#nowMs = Math.max(this.#nowMs, deadlineMs)
    this.step(id, { type: 'tick' })
  }

  /** Time passes, and nobody notices yet. */
  wait(ms: number): void {
    this.#nowMs += ms
  }

  step(id: number, event: Event | BatchesSent): void {
    const scripted = this.#node(id)
    if (scripted.node === undefined) throw new Error(`node ${id} is not running`)
    scripted.node.nowMs = this.#nowMs
    const { node, windows } = scripted
    this.#perform(scripted, windows === undefined ? node.step(event) : windows.step(node, event))
  }

  /** The disk of `id` finishes what it was given. */
  finishWrites(id: number): boolean {
    const scripted = this.#node(id)
    const done = scripted.writes
    const last = done.at(-1)
    if (last === undefined || scripted.node === undefined) return false
    scripted.writes = []
    for (const { write } of done) {
      scripted.disk = {
        batches: applied(scripted.disk.batches, write),
        hardState: write.hardState ?? scripted.disk.hardState,
      }
    }
    scripted.lastWritten = last.id
    this.#line({ node: id, event: 'durable', offset: endOf(scripted.disk.batches) })
    const ready = scripted.held.filter((effect) => 'after' in effect && effect.after <= last.id)
    scripted.held = scripted.held.filter((effect) => !ready.includes(effect))
    this.#perform(scripted, ready)
    this.step(id, { type: 'written', id: last.id })
    return true
  }

  /** Lets the messages under way from `from` to `to` arrive, in order; without the two, all that are under way. */
  deliver(from?: number, to?: number): boolean {
    const due = this.#take(from, to)
    for (const message of due) this.#arrive(message)
    return due.length > 0
  }

  /** The messages under way from `from` to `to` come to nothing, for this reason. */
  fail(reason: DeliveryFailure, from: number, to: number): void {
    for (const message of this.#take(from, to)) this.#lose(message, reason)
  }

  reverse(from: number, to: number): void {
    const reversed = this.#take(from, to).toReversed()
    this.#messages.push(...reversed)
  }

  /** From now on nothing gets to these nodes or away from them. */
  isolate(ids: readonly number[]): void {
    for (const id of ids) this.#isolated.add(id)
  }

  heal(): void {
    this.#isolated.clear()
  }

  /** Messages arrive and disks finish until there is nothing left to do but to wait. */
  settle(): void {
    for (let round = 0; round < 1_000; round += 1) {
      let isQuiet = !this.deliver()
      for (const id of this.ids) {
        if (this.finishWrites(id)) isQuiet = false
        const { node } = this.#node(id)
        if (node?.core.hasUntoldCommits) {
          this.step(id, { type: 'settled' })
          isQuiet = false
        }
      }
      if (isQuiet) return
    }
    throw new Error('the cluster does not come to rest')
  }

  /** Every node as it is now. */
  status(): void {
    for (const { id, node, disk } of this.#nodes.values()) {
      if (node === undefined) {
        this.#line({ node: id, event: 'is', offset: endOf(disk.batches), detail: 'down' })
        continue
      }
      const { role, leaderId, epoch, endOffset, highWatermark } = node.core
      const detail = `${role}, committed to ${highWatermark}`
      this.#line({ node: id, event: 'is', peer: leaderId, epoch, offset: endOffset, detail })
    }
  }

  /** What the log of a quorum says of voters that it knew by their ids alone in the beginning. */
  #historyIn(batches: readonly Batch[]): VoterHistoryStart {
    const records = batches.flatMap((batch) => {
      const named = votersIn(batch)
      return named === undefined ? [] : [{ offset: batch.baseOffset, ...named }]
    })
    return { base: this.#voters.map((id) => ({ id })), isRecorded: false, records }
  }

  #take(from: number | undefined, to: number | undefined): Message[] {
    const isMeant = (message: Message): boolean =>
      (from === undefined || message.from === from) && (to === undefined || message.to === to)
    const taken = this.#messages.filter(isMeant)
    this.#messages = this.#messages.filter((message) => !isMeant(message))
    return taken
  }

  #arrive(message: Message): void {
    const { from, to, incarnation, correlationId, body } = message
    if (this.#isolated.has(from) || this.#isolated.has(to)) return this.#lose(message, 'timeout')
    const receiver = this.#node(to)
    if ('request' in body) {
      if (receiver.node === undefined) return this.#lose(message, 'refused')
      this.#requestId += 1
      receiver.asked.set(this.#requestId, { from, incarnation, correlationId })
      this.step(to, { type: 'request', requestId: this.#requestId, request: body.request })
      return
    }
    if (receiver.node === undefined || receiver.incarnation !== incarnation) return
    if ('response' in body) this.step(to, { type: 'response', correlationId, response: body.response })
    else this.#failed(to, from, correlationId, body.failure)
  }

  #lose({ from, to, incarnation, correlationId, body }: Message, reason: DeliveryFailure): void {
    const requester = this.#node('request' in body ? from : to)
    const other = 'request' in body ? to : from
    if (requester.node !== undefined && requester.incarnation === incarnation) {
      this.#failed(requester.id, other, correlationId, reason)
    }
  }

  #failed(id: number, peer: number, correlationId: number, reason: DeliveryFailure): void {
    this.#line({ node: id, event: 'failed', peer, detail: reason })
    this.step(id, { type: 'failure', correlationId, reason })
  }

  #perform(scripted: ScriptedNode, effects: readonly Effect[]): void {
    this.#look(scripted)
    for (const effect of effects) this.#effect(scripted, effect)
  }

  #effect(scripted: ScriptedNode, effect: Effect): void {
    const { id } = scripted
    if ('after' in effect && effect.after > scripted.lastWritten) {
      scripted.held.push(effect)
      return
    }
    switch (effect.type) {
      case 'write':
        scripted.writes.push({ id: effect.id, write: effect.write })
        scripted.batches = applied(scripted.batches, effect.write)
        this.#line({ node: id, event: 'write', ...describeWrite(effect.write, scripted.hardState) })
        scripted.hardState = effect.write.hardState ?? scripted.hardState
        return
      case 'request': {
        const { to, correlationId, request } = effect
        this.#line({ node: id, event: 'send', peer: to, ...describeRequest(request) })
        this.#messages.push({
          from: id,
          to,
          incarnation: scripted.incarnation,
          correlationId,
          body: { request },
        })
        return
      }
      case 'reply':
        return this.#answer(scripted, effect.requestId, effect.response)
      case 'reply-batches': {
        const batches = scripted.batches.filter(({ baseOffset }) => baseOffset >= effect.from)
        const response = { ...effect.response, batches }
        this.#answer(scripted, effect.requestId, response)
        if (response.stream !== undefined)
          this.step(id, { type: 'batches-sent', requestId: effect.requestId, response })
        return
      }
      case 'commit':
        return this.#line({ node: id, event: 'commit', offset: effect.highWatermark })
      case 'read-index':
        return this.#line({
          node: id,
          event: 'read',
          offset: effect.offset,
          detail: `${effect.readId} may go ahead`,
        })
      case 'read-failed':
        return this.#line({ node: id, event: 'read', detail: `${effect.readId} failed` })
      case 'warning':
        return this.#line({ node: id, event: 'warns', peer: effect.peer, detail: effect.code })
      case 'leadership':
        return
      default:
        return this.#line({ node: id, event: 'says', detail: effect.type })
    }
  }

  #answer(scripted: ScriptedNode, requestId: number, response: RaftResponse): void {
    const asked = scripted.asked.get(requestId)
    scripted.asked.delete(requestId)
    if (asked === undefined) return
    const { from: to, incarnation, correlationId } = asked
    this.#line({ node: scripted.id, event: 'answer', peer: to, ...describeAnswer(response) })
    this.#messages.push({ from: scripted.id, to, incarnation, correlationId, body: { response } })
  }

  /** Tells of the role, if it is another than it was. */
  #look({ id, node, seen }: ScriptedNode): void {
    if (node === undefined) return
    const { role, epoch, leaderId, endOffset } = node.core
    const now = `${role} ${epoch} ${leaderId ?? ''}`
    if (now === seen) return
    this.#node(id).seen = now
    this.#line({ node: id, event: 'role', peer: leaderId, epoch, offset: endOffset, detail: role })
  }

  #node(id: number): ScriptedNode {
    const scripted = this.#nodes.get(id)
    if (scripted === undefined) throw new Error(`there is no node ${id}`)
    return scripted
  }

  #line(line: Line): void {
    this.#lines.push(line)
  }
}

function applied(batches: readonly Batch[], write: LogWrite): readonly Batch[] {
  const { truncateTo = Infinity } = write
  return [...batches.filter(({ baseOffset }) => baseOffset < truncateTo), ...(write.batches ?? [])]
}

function endOf(batches: readonly Batch[]): number {
  const last = batches.at(-1)
  return last === undefined ? 0 : last.baseOffset + last.count
}

function epochsOf(batches: readonly Batch[]): EpochStart[] {
  const epochs: EpochStart[] = []
  for (const { epoch, baseOffset } of batches) {
    if (epochs.at(-1)?.epoch !== epoch) epochs.push({ epoch, startOffset: baseOffset })
  }
  return epochs
}
