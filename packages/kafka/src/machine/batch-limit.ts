import type { Settings } from '../settings.ts'

/** The batch for which the coordinators' limits are chosen. */
const fullBatchBytes = 8 * 1024 * 1024

/**
 * Reduces a limit in proportion if the transport between the brokers carries only smaller batches. A request must be refused before it
 * changes a machine: a write that the log refuses makes the coordinator reload every group of its partition.
 */
export function fitted(
  limit: number,
  { maxBatchBytes = fullBatchBytes }: Pick<Settings, 'maxBatchBytes'>,
): number {
  return Math.floor((limit * maxBatchBytes) / fullBatchBytes)
}
