import type { KafkaCodeName } from '@quorate/kafka-protocol'

/** Why a request for one partition failed. `KafkaCode[error]` is the number on the wire. */
export interface PartitionFailure {
  readonly error: KafkaCodeName
  readonly message: string
  /** The records of a produced batch that were rejected, by their index in the batch. */
  readonly recordErrors?: readonly { readonly batchIndex: number; readonly message: string }[]
}

/** The result for one partition. Check `error` first: it is `undefined` on success. */
export type PartitionResult<Success> = (Success & { readonly error?: undefined }) | PartitionFailure

export function failure(error: KafkaCodeName, message: string): PartitionFailure {
  return { error, message }
}
