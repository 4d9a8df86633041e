import type { PartitionName } from '@quorate/broker/internal-shards'
import { ShardError } from '../errors.ts'
import type { StepRequest } from '../protocol/replication-apis.ts'
import type { Replica } from '../replica/replica.ts'
import { type LeaderPorts, outcomeUnknown, unavailable } from './leader-ports.ts'

/**
 * Stages one piece of an export on the leader and on its followers. They commit the last piece as they would a write, so the ISR stays
 * whole. A follower that has missed a piece fails only then, and gets a copy.
 */
export async function importPiece(
  replica: Replica,
  partition: PartitionName,
  piece: Omit<StepRequest<'put'>, 'importedIn'>,
  { hosted, termOf, remote, places, logger }: LeaderPorts,
  onStart: () => void,
): Promise<void> {
  let isApplied = false
  try {
    await hosted().write(partition, {
      apply: async () => {
        const importedIn = termOf(partition)
        // The version names the term, so no other term may continue the transfer.
        const request = { ...piece, stream: `${piece.stream} ${importedIn.join()}`, importedIn }
        await replica.locked(async () => {
          onStart()
          await replica.trust()
          await replica.put(request, places.backups).finally(() => (isApplied = replica.stored.isInDoubt))
        })
        isApplied = true
        return request
      },
      send: (follower, request) =>
        remote(follower)('put', request).catch((err: unknown) => {
          if (piece.isLast) throw err
          logger.debug({ err, brokerId: follower.brokerId }, 'a follower has missed a piece of an import')
        }),
    })
  } catch (error) {
    if (isApplied && piece.isLast) throw outcomeUnknown(error)
    throw error instanceof ShardError ? error : unavailable(error)
  }
}
