import { clusterAction } from '@quorate/raft-rpc'
import type { Access, Need } from '@quorate/transport'
import { StoreError } from '../../errors.ts'
import { isErasuresFilter } from '../../protocol/history/erasure.ts'
import { everything, type Query } from '../../protocol/history/query.ts'
import type { CommandRequest } from '../../protocol/reply.ts'
import type { StoreAuthorization } from '../../protocol/store-authorization.ts'
import type { Machine } from '../../state-machine/machine.ts'

const verbs = { eventNeeds: 'read', eraseNeeds: 'erase', removeNeeds: 'remove' } as const

/** Asks the user's authorization which permissions one caller needs. Each method throws STORE_NOT_AUTHORIZED if no permission would do. */
export class Needs {
  readonly #engine: Pick<Machine, 'decodeInput' | 'events'>
  readonly #authorization: StoreAuthorization
  readonly #who: Pick<Access, 'api' | 'principal' | 'remoteAddress'>

  constructor(
    engine: Pick<Machine, 'decodeInput' | 'events'>,
    authorization: StoreAuthorization,
    who: Pick<Access, 'api' | 'principal' | 'remoteAddress'>,
  ) {
    this.#engine = engine
    this.#authorization = authorization
    this.#who = who
  }

  get principal(): Access['principal'] {
    return this.#who.principal
  }

  /** For a command of the definition. One that this node cannot decode needs none of its own, because it fails without running. */
  ofCommand(request: CommandRequest): readonly Need[] {
    const { principal } = this.#who
    const { command } = request
    const input = this.#engine.decodeInput(request)
    const own = input === undefined ? [] : this.#authorization.commandNeeds({ principal, command, input })
    if (own === undefined)
      throw new TypeError(
        `commandNeeds returned undefined for '${command}'; it must cover every command of the definition`,
      )
    return [...own, ...this.#ofCall(request, request.advance?.name)]
  }

  /** For a built-in command whose input names a consumer. */
  ofConsumerCommand(request: CommandRequest): readonly Need[] {
    const input = this.#engine.decodeInput(request) as { readonly name: string } | undefined
    return this.#ofCall(request, input?.name)
  }

  ofConsumer(name: string): readonly Need[] {
    return this.#authorization.consumerNeeds?.({ principal: this.#who.principal, name }) ?? [clusterAction]
  }

  /** For reading the events of a query. The notice of an erasure has only offsets, and comes with any read. */
  ofEvents(query: Query): readonly Need[] {
    const wanted = query.filter((filter) => !isErasuresFilter(filter))
    return this.#ofQuery(wanted.length === 0 ? everything : wanted, 'eventNeeds')
  }

  ofRows(
    rows: Omit<Parameters<NonNullable<StoreAuthorization['rowNeeds']>>[0], 'principal'>,
  ): readonly Need[] {
    const { principal } = this.#who
    const needs = this.#authorization.rowNeeds?.({ principal, ...rows })
    if (needs !== undefined) return needs
    this.#authorization.audit?.info({ ...this.#who, ...rows }, 'refused')
    const message = `${principal} may not read these rows: the store's authorization does not allow it in rowNeeds`
    throw new StoreError('STORE_NOT_AUTHORIZED', message)
  }

  /** For what comes with a command: the consumer that it concerns, and its options. */
  #ofCall({ options }: CommandRequest, consumer: string | undefined): readonly Need[] {
    if (options?.isFromNode === true) return [clusterAction]
    return [
      ...(consumer === undefined ? [] : this.ofConsumer(consumer)),
      // A failed condition shows that a matching event exists.
      ...(options?.condition ? this.ofEvents(options.condition.query) : []),
      ...(options?.erase ? this.#ofQuery(options.erase.query, 'eraseNeeds') : []),
      ...(options?.erase?.removes ? this.#ofQuery(options.erase.query, 'removeNeeds') : []),
    ]
  }

  #ofQuery(query: Query, rule: keyof typeof verbs): readonly Need[] {
    const { principal } = this.#who
    const filters = query.map(({ tags, typeIds }) => ({
      tags,
      types: [...new Set(typeIds.map((id) => this.#engine.events.nameOf(id)))],
    }))
    const needs = this.#authorization[rule]?.({ principal, filters })
    if (needs !== undefined) return needs
    this.#authorization.audit?.info({ ...this.#who, filters }, 'refused')
    const message = `${principal} may not ${verbs[rule]} these events: the store's authorization does not allow it in ${rule}`
    throw new StoreError('STORE_NOT_AUTHORIZED', message)
  }
}
