import { errorCode } from '@quorate/base'
import { StoreError } from '../errors.ts'

/**
 * Ends the search for a responding node, because every node refuses an unauthorized caller.
 *
 * @throws STORE_NOT_AUTHORIZED if `error` is such a refusal
 */
export function assertAuthorized(error: unknown): void {
  if (errorCode(error) !== 'RPC_NOT_AUTHORIZED') return
  throw new StoreError('STORE_NOT_AUTHORIZED', (error as Error).message, {}, { cause: error })
}
