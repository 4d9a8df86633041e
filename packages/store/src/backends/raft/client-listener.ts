import type { Address, Authentication, Transport } from '@quorate/transport'

/** An address for clients only. It serves no Raft requests. */
export interface ClientListener {
  /** The address to bind. */
  readonly listen: Address
  /** The address that clients are given; they need no other. @default each client keeps the address that it dialled, such as a proxy's */
  readonly advertised?: Address
  /** @default the `transport` of a member of a quorum, and otherwise TCP */
  readonly transport?: Transport
  /** Authenticates callers, and refuses all others. It is not inherited from the node. @default every caller is accepted */
  readonly authentication?: Authentication
}
