import type { Offset } from '@quorate/base'
import { Turn } from '@quorate/base/internal'
import { majority } from '../../core/voters/quorum.ts'
import { RaftError } from '../../errors.ts'
import type { NodeOptions } from '../../options.ts'
import type { CoreLoop } from '../core-loop.ts'
import type { Peers } from '../peers/peers.ts'

/** Determines the read index of a linearizable read (Raft §6.4). */
export class LinearizableReads {
  readonly #options: NodeOptions
  readonly #loop: CoreLoop
  readonly #peers: Peers
  /** Reads on this leader that wait for the core. */
  readonly #reads = new Map<number, PromiseWithResolvers<Offset>>()
  #nextId = 1
  /** The reads of this tick, by leader. They share a request that is sent after them: an earlier one could miss a commit. */
  readonly #unsent = new Map<number, PromiseWithResolvers<Offset>>()
  readonly #turn = new Turn(() => {
    const unsent = [...this.#unsent]
    this.#unsent.clear()
    for (const [leaderId, reads] of unsent) reads.resolve(this.#askLeader(leaderId))
  })

  constructor(options: NodeOptions, loop: CoreLoop, peers: Peers) {
    this.#options = options
    this.#loop = loop
    this.#peers = peers
  }

  /** Asks the core, if this node leads, else the leader. @throws RAFT_NOT_LEADER, RAFT_LEADER_UNREACHABLE */
  async index(): Promise<Offset> {
    this.#loop.flush()
    const { role, leaderId } = this.#loop.core
    if (role === 'leader') return this.#askCore()
    if (leaderId === undefined) throw this.#loop.notLeader(undefined)
    const { promise } = this.#unsent.getOrInsertComputed(leaderId, () => Promise.withResolvers())
    this.#turn.touch()
    return promise
  }

  succeeded(readId: number, offset: Offset): void {
    this.#reads.get(readId)?.resolve(offset)
    this.#reads.delete(readId)
  }

  /** Leadership ended before the read was confirmed. */
  failed(readId: number): void {
    this.#reads.get(readId)?.reject(this.#loop.notLeader(this.#loop.core.leaderId))
    this.#reads.delete(readId)
  }

  /** The node stopped. */
  stop(error: RaftError): void {
    for (const read of this.#reads.values()) read.reject(error)
    this.#reads.clear()
  }

  #askCore(): Promise<Offset> {
    const readId = this.#nextId
    this.#nextId += 1
    const read = Promise.withResolvers<Offset>()
    this.#reads.set(readId, read)
    this.#loop.step({ type: 'read', readId })
    return read.promise
  }

  async #askLeader(leaderId: number): Promise<Offset> {
    const { id, incarnation, clusterId, requestTimeoutMs, transport } = this.#options
    const { epoch, quorumId, isVoter, voterHistory } = this.#loop.core
    const canConfirm = transport.carriesReadVoter === true && isVoter && majority(voterHistory.voters) <= 2
    const sender = canConfirm && incarnation !== undefined && { voter: { id, incarnation } }
    const request = {
      type: 'read-index',
      clusterId,
      epoch,
      ...(quorumId && { quorumId }),
      ...sender,
    } as const
    const response = await this.#peers.ask(leaderId, request, requestTimeoutMs).catch((cause: unknown) => {
      const message = `node ${leaderId}, the leader, did not respond`
      throw new RaftError('RAFT_LEADER_UNREACHABLE', message, { leaderId }, { cause })
    })
    if (response.type === 'read-index' && response.error === undefined) return response.offset
    throw this.#loop.notLeader(response.leaderId)
  }
}
