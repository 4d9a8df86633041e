import type { Offset } from '@quorate/base'
import type { StoreProblemCode } from '@quorate/store'
import type { CommittedChange } from './committed-changes.ts'

/** The fields that are read of a consumer's rows. */
interface SystemRow {
  readonly holder?: number
  readonly nodeId?: number
  readonly isPausedByFailure?: boolean
  readonly isFull?: boolean
  readonly parked?: readonly Offset[]
}

/** What the committed rows say of one consumer. */
export class ConsumerState {
  row: SystemRow = {}
  parked: readonly Offset[] = []
  readonly #name: string

  constructor(name: string) {
    this.#name = name
  }

  /** The problems that every node must list until an operator acts. */
  get problems(): StoreProblemCode[] {
    const { isPausedByFailure, isFull } = this.row
    return [
      ...(isPausedByFailure === true ? (['STORE_CONSUMER_STALLED'] as const) : []),
      ...(isFull === true ? (['STORE_CONSUMER_FULL'] as const) : []),
    ]
  }

  onCommitted({ records }: CommittedChange): void {
    for (const record of records) {
      if (record.type !== '.system') continue
      const row = (record.value ?? {}) as SystemRow
      if (record.key === `consumer:${this.#name}`) this.row = row
      if (record.key === `parked:${this.#name}`) this.parked = row.parked ?? []
    }
  }
}
