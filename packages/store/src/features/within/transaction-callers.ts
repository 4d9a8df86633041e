import { StoreError } from '../../errors.ts'
import type { Ordering } from '../../protocol/ordering.ts'
import { TransactionCaller, type TransactionCallerOptions } from './transaction-caller.ts'

/** Dependencies of {@link TransactionCallers}. */
export interface TransactionCallersOptions extends Omit<TransactionCallerOptions, 'transaction'> {
  readonly ordering: Pick<Ordering, 'confirm' | 'within'>
}

/** Gives all handles on one transaction the same caller, so that their commands run one at a time. */
export class TransactionCallers {
  readonly #options: TransactionCallersOptions
  /** Held weakly, because a pooled client outlives its transactions and a caller retains an old image. */
  readonly #callers = new WeakMap<object, WeakRef<TransactionCaller>>()

  constructor(options: TransactionCallersOptions) {
    this.#options = options
  }

  /** @throws STORE_TRANSACTION_UNSUPPORTED */
  of(transaction: object): TransactionCaller {
    const { ordering } = this.#options
    if (ordering.within === undefined) {
      const message = 'within() needs a log backend with transactions, such as PostgreSQL'
      throw new StoreError('STORE_TRANSACTION_UNSUPPORTED', message)
    }
    const caller =
      this.#callers.get(transaction)?.deref() ??
      new TransactionCaller({ ...this.#options, transaction: ordering.within(transaction) })
    if (caller.isReusable) this.#callers.set(transaction, new WeakRef(caller))
    return caller
  }
}
