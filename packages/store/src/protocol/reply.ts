import { inspect } from 'node:util'
import type { Asker } from './asker.ts'
import { StoreError } from '../errors.ts'
import type { SessionName } from './batch-codec.ts'

/** A command of a session on its way to the leader. */
export interface CommandRequest {
  /** The term it is meant for: in another one nobody carries it out, so that no late copy does harm. */
  readonly term: number
  readonly session: SessionName
  /** 0 for the first command of a session, and one more for each. One that is sent again keeps its own. */
  readonly sequence: number
  /** Every answer before this sequence has arrived. */
  readonly acknowledged: number
  readonly command: string
  readonly input: Uint8Array
  /** Who has asked the node that sends it. Absent: it was that node itself. */
  readonly onBehalfOf?: Asker | undefined
}

/** The command threw or was not admitted. Nothing was written. */
export interface Failure {
  readonly kind: 'failed'
  readonly code: string
  readonly message: string
  /** What the command threw. It is not sent to other processes. */
  readonly cause?: unknown
}

/** What the node that was asked says to a command. */
export type Reply =
  /** Carried out, or refused by the command itself; `offset`: what a node must have folded to see what came of it. */
  | { readonly kind: 'answered'; readonly answer: Uint8Array; readonly offset: number }
  | Failure
  /** Not decided here, or not in that term. Nothing was done. */
  | { readonly kind: 'elsewhere' }
  /** Decided here, and then the term ended or another was faster: it may be ordered yet. Asking again tells. */
  | { readonly kind: 'lost' }
  /** Nobody knows its session any more. One that was born at `offset` is known. */
  | { readonly kind: 'forgotten'; readonly offset: number }

/** See {@link Reply}. It is compared by identity. */
export const elsewhere = { kind: 'elsewhere' } as const
/** See {@link Reply}. It is compared by identity. */
export const lost = { kind: 'lost' } as const
/** The store has ended, for good: STORE_MOVED. */
export const moved = {
  kind: 'failed',
  code: 'STORE_MOVED',
  message: 'the store has moved to another backend; open it there',
} as const

/** The reply for a command that threw `error`. */
export function failure(command: string, error: unknown): Failure {
  if (error instanceof StoreError)
    return { kind: 'failed', code: error.code, message: error.message, cause: error }
  const thrown = error instanceof Error ? `${error.name}: ${error.message}` : inspect(error, { depth: 1 })
  return {
    kind: 'failed',
    code: 'STORE_COMMAND_FAILED',
    message: `command ${command} threw ${thrown}`,
    cause: error,
  }
}

/** The error with which the call of `command` rejects. */
export function errorOf(command: string, { code, message, cause }: Failure): StoreError {
  const details = { command, ...(cause instanceof StoreError && cause.details) }
  return new StoreError(code as StoreError['code'], message, details, cause === undefined ? {} : { cause })
}
