import { errorCode } from '@quorate/base'
import type { StoreError } from '@quorate/store'

/** Whether a request has failed because the active controller runs a release without its command, or without one of its fields. */
export function isUnknownCommand(error: unknown): boolean {
  return (
    errorCode(error) === 'STORE_UPGRADE_PENDING' &&
    (error as StoreError).details['reason'] === 'older-definition'
  )
}
