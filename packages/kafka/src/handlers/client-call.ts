import type { RpcContext } from '@quorate/transport'
import type { ConnectionState } from '../listener/connection-state.ts'
import type { Header } from '../listener/kafka-api.ts'
import type { RequestMemory } from '../listener/request-memory.ts'
import type { ClientAccess } from '../security/access.ts'
import type { Call } from './handler.ts'

/** A class, because an object literal with a getter is slow to create. The signal is only created when a handler reads it. */
export class ClientCall implements Call {
  readonly version: number
  readonly clientId: string
  readonly principal: string
  readonly remoteAddress: string
  readonly listener: string
  readonly access: ClientAccess
  readonly memory: RequestMemory
  readonly connection: ConnectionState
  readonly release: () => void
  readonly #context: RpcContext

  constructor(
    { version, clientId, memory }: Header,
    context: RpcContext,
    listener: string,
    access: ClientAccess,
  ) {
    this.version = version
    this.clientId = clientId ?? ''
    this.principal = context.principal
    this.remoteAddress = context.peer.remoteAddress
    this.listener = listener
    this.access = access
    this.memory = memory
    this.connection = memory.connection
    this.release = () => {
      context.release?.()
      memory.passTurn()
    }
    this.#context = context
  }

  get signal(): AbortSignal {
    return this.#context.signal
  }
}

/** The client's address as Kafka shows it for a member of a group. */
export function clientHostOf({ remoteAddress }: Call): string {
  return `/${remoteAddress.replaceAll(/^\[|]?:\d+$/g, '')}`
}
