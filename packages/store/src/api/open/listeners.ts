import type { Address, Authentication, Transport } from '@quorate/transport'

/** A client listener, or the listener of a member of a quorum, with what protects it. */
export interface NodeListener {
  /** Undefined for an observer that accepts no connections. */
  readonly listen: Address | undefined
  readonly isForClients: boolean
  /** Its own or the inherited one; undefined for the default. */
  readonly transport: Transport | undefined
  readonly authentication: Authentication | undefined
  /** The options in which the program has declared it. */
  readonly declared: Declared
}

interface Declared {
  readonly listen?: Address
  readonly transport?: Transport
  readonly authentication?: Authentication
}

interface NodeOptions extends Declared {
  readonly id?: number
  readonly peers?: Readonly<Record<number, Address>>
  readonly clientListeners: readonly Declared[]
}

/** The client listeners of a node, and then its own if it is a member. */
export function listenersOf(node: NodeOptions): NodeListener[] {
  return [...node.clientListeners, ...(node.peers ? [node] : [])].map((declared) => ({
    listen: declared.listen ?? node.peers?.[node.id ?? -1],
    isForClients: declared !== node,
    transport: declared.transport ?? node.transport,
    authentication: declared.authentication,
    declared,
  }))
}
