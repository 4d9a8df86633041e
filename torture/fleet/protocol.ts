import type { EngineAddress } from '../store/engines.ts'

/** How a process takes part in the store. */
export type Seat =
  | { readonly kind: 'quorum'; readonly id?: number; readonly path: string; readonly peers: Peers }
  | {
      readonly kind: 'engine'
      readonly engine: EngineAddress
      readonly listen: string
      readonly clientListen: string
    }
  | { readonly kind: 'client'; readonly peers: readonly string[] }

type Peers = Readonly<Record<number, string>>

/** The argument of a member's process, as JSON. */
export interface MemberTask {
  readonly name: string
  readonly seat: Seat
  /** The proxy for each address that the process may dial. */
  readonly routes: Readonly<Record<string, string>>
  readonly units: readonly string[]
  readonly sessionTimeoutMs: number
}

/** A write to the resource. */
export interface Write {
  readonly unit: string
  readonly token: number
  /** Identifies the call of `work`, among all processes. */
  readonly call: string
  /** A time at which the call was entitled to its unit. */
  readonly atMs: number
}

/** A message of a member's process. */
export interface Report {
  readonly writes: readonly Write[]
  readonly leads: boolean
  /** A signal has aborted because the session was not renewed. */
  readonly wasFenced: boolean
}

/** Milliseconds on the monotonic clock that all processes of the machine share. */
export function machineMs(): number {
  return Number(process.hrtime.bigint()) / 1e6
}
