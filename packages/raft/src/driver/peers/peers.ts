import type { Effect } from '../../core/effects.ts'
import type { FetchRequest, NodeId, RaftRequest, RaftResponse, Voter } from '../../messages.ts'
import type { NodeOptions } from '../../options.ts'
import { DeliveryError, type RaftRequestHandler } from '../../ports.ts'
import type { CoreLoop } from '../core-loop.ts'
import { FetchAttachments } from './fetch-attachments.ts'
import { malformedResponse } from './message-shape.ts'
import { PacedFetches } from './paced-fetches.ts'
import { PipelinedFetches } from './pipelined-fetches.ts'
import type { WarningLog } from '../warning-log.ts'
import type { QuorumLog } from './quorum-log.ts'

/** Sends the core's requests to other nodes, reports each response or failure, and tracks their addresses. */
export class Peers {
  readonly attachments: FetchAttachments
  readonly fetches: PacedFetches
  readonly #pipeline: PipelinedFetches | undefined
  readonly #options: NodeOptions
  readonly #loop: CoreLoop
  readonly #quorumLog: QuorumLog
  readonly #warnings: WarningLog
  readonly #resignations = new Set<Promise<unknown>>()
  #stopServing: () => void = () => undefined

  constructor(options: NodeOptions, loop: CoreLoop, quorumLog: QuorumLog, warnings: WarningLog) {
    this.#warnings = warnings
    this.#options = options
    this.attachments = new FetchAttachments(options)
    this.fetches = new PacedFetches(options, loop.core)
    this.#pipeline = options.pipelinesFetches === true ? new PipelinedFetches(options.clock, loop) : undefined
    this.#loop = loop
    this.#quorumLog = quorumLog
    for (const voter of options.voters) this.meet(voter)
  }

  /** Sends a request; a `response` or `failure` event follows. */
  request({ correlationId, to, request, timeoutMs }: Effect & { readonly type: 'request' }): void {
    const answered = this.#send(to, request, timeoutMs).then(
      (response) => {
        this.#meetLeader(response)
        this.#loop.step({ type: 'response', correlationId, response })
        this.#quorumLog.answered(to, response)
      },
      (error: unknown) => {
        const reason = error instanceof DeliveryError ? error.reason : 'unreachable'
        this.#options.logger.debug({ to, request: request.type, reason }, 'a request got no response')
        this.#loop.step({ type: 'failure', correlationId, reason })
        this.#quorumLog.failed(to, error)
      },
    )
    if (request.type !== 'end-quorum-epoch') return
    this.#resignations.add(answered)
    void answered.finally(() => this.#resignations.delete(answered))
  }

  /** Resolves with the response of node `to`. @throws DeliveryError */
  ask(to: NodeId, request: RaftRequest, timeoutMs: number): Promise<RaftResponse> {
    try {
      const asked = this.#options.transport.request(to, request, { timeoutMs })
      return asked.then((response) => this.#wellFormed(to, response))
    } catch (error) {
      return Promise.reject(error)
    }
  }

  /** Serves incoming requests with `handler` until {@link stop}. */
  serve(handler: RaftRequestHandler): void {
    this.#stopServing = this.#options.transport.serve((request, sender) =>
      request.type === 'fetch' && request.attachment !== undefined
        ? this.attachments.answer(request, sender, handler)
        : handler(request),
    )
  }

  /** Passes a voter's endpoints to the transport. */
  meet({ id, endpoints }: Pick<Voter, 'id' | 'endpoints'>): void {
    const { transport, logger } = this.#options
    if (endpoints === undefined || id === this.#options.id) return
    try {
      transport.meet?.(id, endpoints)
    } catch (error) {
      // They may come from another node, which must not be able to stop this one.
      logger.warn({ err: error, id, endpoints }, 'the transport refuses the endpoints of a node')
    }
  }

  /** Resolves when every node that was sent this leader's resignation has responded or failed. */
  async heardResignation(): Promise<void> {
    await Promise.all(this.#resignations)
  }

  stop(error: Error): void {
    this.attachments.stop(error)
    this.#stopServing()
  }

  #send(to: NodeId, request: RaftRequest, timeoutMs: number): Promise<RaftResponse> {
    const send = (sent: RaftRequest): Promise<RaftResponse> => this.ask(to, sent, timeoutMs)
    if (request.type === 'fetch-snapshot') return this.fetches.fetchChunk(request, send)
    if (request.type !== 'fetch') return send(request)
    const check = (joined: RaftResponse): RaftResponse => this.#wellFormed(to, joined)
    const pipeline = this.#pipeline
    const sendFetch = pipeline === undefined ? send : (sized: FetchRequest) => pipeline.fetch(to, sized, send)
    return this.attachments.fetch(to, request, (sent) => this.fetches.fetch(sent, sendFetch, check))
  }

  #wellFormed(peer: NodeId, response: RaftResponse): RaftResponse {
    const problem = malformedResponse(response)
    if (problem === undefined) return response
    const message = `ignored a response from node ${peer}: ${problem}`
    this.#warnings.add({ code: 'INVALID_RESPONSE', peer, message })
    throw new DeliveryError('unreachable', message)
  }

  #meetLeader({ leaderId, leaderEndpoints: endpoints }: RaftResponse): void {
    if (leaderId !== undefined && endpoints !== undefined) this.meet({ id: leaderId, endpoints })
  }
}
