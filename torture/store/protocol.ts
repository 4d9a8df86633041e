import type { EngineAddress } from './engines.ts'

/** A client's request to a node's process. `look` is not a command: it waits for a barrier and reads the node's own image. */
export type CommandName = 'read' | 'look' | 'write' | 'remove' | 'swap' | 'add' | 'spread'

/** Where a node keeps its store: on its own disk, as one of a quorum, or in an engine that all share. */
export type NodePlace =
  | { readonly path: string; readonly id: number; readonly peers: Readonly<Record<number, string>> }
  | { readonly engine: EngineAddress }

/** What a node's process is started with. */
export interface NodeTask {
  readonly id: number
  readonly place: NodePlace
  readonly commandTimeoutMs: number
}

/** A message to a node's process. */
export interface Request {
  /** `leads`: whether it does. `transfer`: have another one lead. `everything`: all that the node has, after a barrier. */
  readonly command: CommandName | 'leads' | 'transfer' | 'everything'
  readonly input: Readonly<Record<string, unknown>>
}

/** What came of it. */
export interface Reply {
  /** `refused`: by the command. `failed`: by an error that says that nothing was done. */
  readonly outcome: 'done' | 'refused' | 'failed' | 'unknown'
  /** What it answered, or the details of its refusal. */
  readonly answer?: unknown
  /** Of the refusal or the error. */
  readonly code?: string
  /** Milliseconds that the store took, without those in which its process could not run. */
  readonly tookMs: number
  /** The node that was asked has what the command wrote. */
  readonly isSeen: boolean
}

/** All that a node has in the end. */
export interface Everything {
  readonly offset: number
  readonly marks: readonly { readonly id: string; readonly times: number; readonly offset: number }[]
  readonly registers: readonly { readonly key: string; readonly value: string; readonly revision: number }[]
  readonly counters: readonly { readonly name: string; readonly count: number }[]
  readonly slices: readonly { readonly id: string; readonly count: number }[]
}
