import { check } from '../checks/violation.ts'

/** A transaction of the workload. Its number is the value of its records, and the offset that it commits. */
export interface Transaction {
  readonly number: number
  readonly transactionalId: string
  /** What its producer knows. In `committing`, the outcome is unknown. */
  state: 'aborted' | 'committed' | 'committing' | 'open'
  hasOffsets: boolean
  /** What a consumer has seen of it first, and where. */
  seen?: { readonly isCommitted: boolean; readonly where: string }
}

/** A record that a consumer delivers. */
export interface Delivered {
  readonly offset: number
  readonly key: string
  readonly value: string
}

interface Written {
  readonly transaction: Transaction
  readonly key: string
  readonly value: string
}

/** Compares what transactional producers were told with what read_committed consumers see. Methods throw a Violation. */
export class TransactionHistory {
  /** An unclean election may have lost records, so nothing is checked any more. */
  isUnclean = false
  readonly #transactions: Transaction[] = []
  /** By partition and offset: the records that were acknowledged or delivered. */
  readonly #written = new Map<string, Map<number, Written>>()
  readonly #positions = new Map<string, string>()

  begin(transactionalId: string): Transaction {
    const transaction: Transaction = {
      number: this.#transactions.length,
      transactionalId,
      state: 'open',
      hasOffsets: false,
    }
    this.#transactions.push(transaction)
    return transaction
  }

  /** A value is the number of its transaction, a colon, and any text. */
  wrote(partition: string, { offset, key, value }: Delivered): Transaction {
    const transaction = this.#transactions[Number.parseInt(value)]!
    const records = this.#written.get(partition) ?? new Map<number, Written>()
    const [known, position] = [records.get(offset)?.value ?? value, `${partition}@${offset}`]
    const first = this.#positions.get(value) ?? position
    check(
      this.isUnclean || known === value,
      'committed records do not change',
      () => `${position} is ${known} and ${value}`,
    )
    check(
      this.isUnclean || first === position,
      'no record is duplicated',
      () => `${value} is at ${first} and ${position}`,
    )
    this.#written.set(partition, records.set(offset, { transaction, key, value }))
    this.#positions.set(value, position)
    return transaction
  }

  ended(transaction: Transaction, state: Transaction['state']): void {
    transaction.state = state
    this.#check(transaction)
  }

  /**
   * A consumer has read the offsets from `from` to before `to`.
   *
   * @param isCompacted - a record may then be missing for a later one with its key, unless the consumer has reached the stable end
   */
  consumed(
    partition: string,
    from: number,
    to: number,
    delivered: readonly Delivered[],
    isCompacted: boolean,
  ): void {
    const offsets = new Set(delivered.map(({ offset }) => offset))
    const latest = new Map(delivered.map(({ key, offset }) => [key, offset]))
    for (const record of delivered)
      this.#saw(this.wrote(partition, record), true, `${partition}@${record.offset}`)
    for (let offset = from; offset < to; offset++) {
      const known = this.#written.get(partition)?.get(offset)
      if (
        known === undefined ||
        offsets.has(offset) ||
        (isCompacted && (latest.get(known.key) ?? -1) > offset)
      )
        continue
      this.#saw(known.transaction, false, `${partition}@${offset}`)
    }
  }

  /** The last transaction with offsets whose commit has returned, or -1. */
  lastCommitted(transactionalId: string): number {
    const isWanted = (each: Transaction): boolean =>
      each.transactionalId === transactionalId && each.hasOffsets && each.state === 'committed'
    return this.#transactions.findLast(isWanted)?.number ?? -1
  }

  /** A stable offset was fetched after the transaction `atLeast` had committed. */
  fetchedOffset(offset: number, atLeast: number): void {
    if (offset >= 0) this.#saw(this.#transactions[offset]!, true, 'the committed offsets')
    if (offset < atLeast) this.#saw(this.#transactions[atLeast]!, false, 'the committed offsets')
  }

  #saw(transaction: Transaction, isCommitted: boolean, where: string): void {
    const first = (transaction.seen ??= { isCommitted, where })
    const [visible, missing] = isCommitted ? [where, first.where] : [first.where, where]
    check(
      this.isUnclean || first.isCommitted === isCommitted,
      'a transaction is never torn',
      () => `transaction ${transaction.number} is visible in ${visible} and missing from ${missing}`,
    )
    this.#check(transaction)
  }

  #check({ number, state, seen }: Transaction): void {
    if (seen === undefined || this.isUnclean) return
    const what = (): string =>
      `transaction ${number} is ${state}, but ${seen.isCommitted ? 'visible in' : 'missing from'} ${seen.where}`
    if (seen.isCommitted) check(state.startsWith('commit'), 'only committed transactions are read', what)
    else check(state !== 'committed', 'no committed transaction is lost', what)
  }
}
