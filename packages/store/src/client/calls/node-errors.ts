import { errorCode, type Logger } from '@quorate/base'
import { errorMessage, isInstance } from '@quorate/base/internal'
import { StoreError } from '../../errors.ts'

/** Logs the stack of a bug in a command on the node that ran it: a remote caller receives only the message. */
export function logCommandError(logger: Logger, command: string, error: unknown): void {
  if (!isInstance(error, StoreError))
    logger.error({ code: 'STORE_COMMAND_FAILED', command, err: error }, `command ${command} threw an error`)
}

/** For background work that reads disk tables. @returns undefined if they are damaged, which stops the node by itself */
export function unlessDamaged<Result>(read: () => Result): Result | undefined {
  try {
    return read()
  } catch (error) {
    if (errorCode(error) === 'STORE_TABLE_DAMAGED') return undefined
    throw error
  }
}

/** STORE_CLOSED */
export function closed(): StoreError {
  return new StoreError('STORE_CLOSED', 'the store was closed')
}

/** STORE_NO_LEADER, for a read barrier that timed out. */
export function noLeaderError(
  cause: unknown,
  advice: string = 'check that a majority of the voters is running',
): StoreError {
  const message = `no leader is available to confirm the read; ${advice}`
  return new StoreError('STORE_NO_LEADER', message, {}, { cause })
}

/** STORE_FAILED: the store stopped because of `cause`. */
export function stopped(cause: Error): StoreError {
  return new StoreError('STORE_FAILED', `the store stopped: ${errorMessage(cause)}`, {}, { cause })
}

/** STORE_RESTORE_INCOMPLETE */
export function restoreIncomplete(): StoreError {
  const message =
    'a restore or move to this store is in progress or was interrupted. Wait for it, or run it again'
  return new StoreError('STORE_RESTORE_INCOMPLETE', message)
}

/** STORE_HISTORY_DISABLED */
export function historyDisabled(): StoreError {
  const message = "the store has no permanent history; open it with history: 'permanent'"
  return new StoreError('STORE_HISTORY_DISABLED', message)
}

/** STORE_INDEX_PENDING, while the history is being switched on. */
export function stillImporting(): StoreError {
  const message =
    'the leader is still switching on permanent history; the command was not executed. Retry later'
  return new StoreError('STORE_INDEX_PENDING', message)
}

/** STORE_MEMBERS_FIXED */
export function membersFixed(): StoreError {
  return new StoreError(
    'STORE_MEMBERS_FIXED',
    'the log backend of this store has no members to list or change',
  )
}

/** STORE_CONDITION_FAILED for the event at `offset`. @param isUpToCaller - see `comparingCaller` */
export function conditionFailed(offset: number, after: number, isUpToCaller: boolean = false): StoreError {
  const message = `the event at offset ${offset} matches \`unchanged\`, and is after offset ${after}; nothing was written`
  return new StoreError(
    'STORE_CONDITION_FAILED',
    message,
    isUpToCaller ? { offset, isUpToCaller } : { offset },
  )
}

/** STORE_CONDITION_FAILED for a condition whose `after` is an event that was erased. */
export function afterErased(after: number): StoreError {
  const message = `the event at offset ${after}, the \`after\` of \`unchanged\`, was erased; nothing was written. Read the query of \`unchanged\`, and pass the offset of its last event`
  return new StoreError('STORE_CONDITION_FAILED', message, { offset: after })
}

/** A subclass or a property would show in the errors that users print and compare. */
const ofClients = new WeakSet<StoreError>()

/** STORE_CLOSED, for the calls of a client. */
export function clientClosed(): StoreError {
  const error = new StoreError('STORE_CLOSED', 'the client was closed')
  ofClients.add(error)
  return error
}

/** Whether `error` is from {@link clientClosed}. A node that closes responds with the same code. */
export function isClientClosed(error: unknown): boolean {
  return error instanceof StoreError && ofClients.has(error)
}
