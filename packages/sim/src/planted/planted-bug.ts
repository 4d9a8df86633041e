import type { ApplicationName } from '../runs/run.ts'

/** One edit of a file. */
export interface Edit {
  /** The file, from the package's `src/` on. */
  readonly file: string
  /** Text that occurs in the file exactly once. */
  readonly find: string
  readonly replace: string
}

/** A plausible bug, as edits to the source of one package. */
export interface PlantedBug {
  readonly name: string
  /** @default 'raft' */
  readonly package?:
    | 'raft'
    | 'store'
    | 'coordination'
    | 'controller'
    | 'broker'
    | 'kafka'
    | 'transport'
    | 'transport-tcp'
  /** What must run on the nodes for it to be found. @default what the package is for */
  readonly application?: ApplicationName
  readonly edits: readonly Edit[]
}

/** A bug of one edit in the store. */
export function storeBug(name: string, file: string, find: string, replace: string): PlantedBug {
  return { name, package: 'store', edits: [{ file, find, replace }] }
}
