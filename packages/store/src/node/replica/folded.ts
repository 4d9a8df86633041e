import type { BatchHeader } from '../../protocol/batch-codec.ts'
import type { State } from '../../state-machine/image/state.ts'

/** How far the log was folded. */
export interface Folded {
  readonly state: State
  /** The outlines of the members' definitions, by node. */
  readonly memberSchemas: ReadonlyMap<number, string>
  /** The last batch, and its timestamp. */
  readonly last: Pick<BatchHeader, 'id' | 'now'>
}
