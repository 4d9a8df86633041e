import { assertInvariant } from '@quorate/base/internal'
import type { Address } from '@quorate/transport'

/**
 * What a client knows of the store at an address.
 *
 * | State   | The node there                                   | A request to it                            |
 * | ------- | ------------------------------------------------ | ------------------------------------------ |
 * | unknown | has not been checked on the current connection   | names the store, so that another refuses   |
 * | own     | belongs to the client's store                    | is sent at once                            |
 * | foreign | belonged to another store when it last responded | waits for a check, and fails if that holds |
 *
 * In any state, a request waits for a check that is in flight, so that requests keep their order.
 */
export type AddressState = 'unknown' | 'own' | 'foreign'

/** By event, the next state for each state that the event changes. */
const transitions = {
  /** The node has served a request that named the store. That request may be older than the response that made it foreign. */
  accepted: { unknown: 'own' },
  /** The node has named the client's store, or has a log backend that names none. */
  identified: { unknown: 'own', foreign: 'own' },
  /** The node has yet to join a quorum. */
  unjoined: { foreign: 'unknown' },
  /** The node has named another store. */
  differed: { unknown: 'foreign', own: 'foreign' },
  /** The connection has ended, or the client has moved to another store. */
  outdated: { own: 'unknown' },
  /** The client no longer tries the address. */
  forgotten: { own: 'unknown', foreign: 'unknown' },
} as const satisfies Record<string, Partial<Record<AddressState, AddressState>>>

export type AddressEvent = keyof typeof transitions

/** The requests in flight that later ones to the same address share or wait for. */
interface Requests {
  /** Asks for the node's store, and rejects if that is another. */
  check: Promise<void>
  /** The newest request that names the store. */
  named: Promise<unknown>
  /** Asks whether the node knows a leader. */
  probe: Promise<boolean>
}

interface Entry {
  state: AddressState
  /** Until then, a learned address is taken to have a node that knows a leader. */
  trustedUntilMs: number
  readonly requests: Partial<Requests>
}

/** The state of each address. It does no I/O: `KnownNodes` reports what has happened. */
export class AddressStates {
  /** An unknown address without requests has no entry, so retired voters leave nothing behind. */
  readonly #entries = new Map<Address, Entry>()

  stateOf(address: Address): AddressState {
    return this.#entries.get(address)?.state ?? 'unknown'
  }

  on(address: Address, event: AddressEvent): void {
    this.#change(address, (entry) => {
      const next: Partial<Record<AddressState, AddressState>> = transitions[event]
      entry.state = next[entry.state] ?? entry.state
      if (entry.state !== 'own') entry.trustedUntilMs = -Infinity
    })
  }

  onAll(event: AddressEvent): void {
    for (const address of this.#entries.keys()) this.on(address, event)
  }

  isTrusted(address: Address, nowMs: number): boolean {
    return nowMs < (this.#entries.get(address)?.trustedUntilMs ?? -Infinity)
  }

  /** It has no effect if the connection has ended meanwhile. */
  trust(address: Address, untilMs: number): void {
    if (this.stateOf(address) === 'own') this.#change(address, (entry) => (entry.trustedUntilMs = untilMs))
  }

  pending<Kind extends keyof Requests>(address: Address, kind: Kind): Requests[Kind] | undefined {
    return this.#entries.get(address)?.requests[kind]
  }

  /** A request has left. The caller must call {@link ended} before anything that waits for it continues. */
  began<Kind extends keyof Requests>(address: Address, kind: Kind, request: Requests[Kind]): void {
    this.#change(address, ({ state, requests }) => {
      assertInvariant(kind === 'named' || requests[kind] === undefined, 'callers share a check or a probe')
      assertInvariant(kind !== 'check' || state !== 'own', "an address of the client's store is not checked")
      assertInvariant(
        kind !== 'named' || (state === 'unknown' && requests.check === undefined),
        'only an unknown address gets a request before its check',
      )
      requests[kind] = request
    })
  }

  /** It has no effect if a newer request has taken the place of this one. */
  ended<Kind extends keyof Requests>(address: Address, kind: Kind, request: Requests[Kind]): void {
    if (this.pending(address, kind) === request)
      this.#change(address, ({ requests }) => delete requests[kind])
  }

  #change(address: Address, change: (entry: Entry) => unknown): void {
    const entry = this.#entries.get(address) ?? { state: 'unknown', trustedUntilMs: -Infinity, requests: {} }
    change(entry)
    assertInvariant(
      entry.state === 'own' || entry.trustedUntilMs === -Infinity,
      "only an address of the client's store is trusted",
    )
    if (entry.state === 'unknown' && Object.keys(entry.requests).length === 0) this.#entries.delete(address)
    else this.#entries.set(address, entry)
  }
}
