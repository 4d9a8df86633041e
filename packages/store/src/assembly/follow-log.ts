import type { Follower, Leadership, Ordering } from '../protocol/ordering.ts'
import type { Replica } from '../node/replica/replica.ts'
import type { SchemaGuard } from '../node/schema/schema-guard.ts'

/**
 * Lets `follower` follow the log. The batches that are already committed are replayed without indexes, which are then built in
 * bulk. The node does not lead until they are, because its first command would build them in one long pause. For the
 * same reason, it first checks the stored rows against new rules.
 *
 * @returns when the locally committed batches are applied, and all indexes are built
 * @throws the error that stops the backend until then
 */
export async function followLog(
  ordering: Ordering,
  follower: Follower,
  replica: Replica,
  guard?: SchemaGuard,
): Promise<void> {
  let isReplaying = true
  let held: Leadership | undefined
  replica.beginReplay()
  await ordering.follow({
    ...follower,
    leadership(leadership) {
      held =
        isReplaying && leadership.isOwn && (replica.lacksIndexes || guard?.verifyIfShort() === false)
          ? leadership
          : undefined
      if (held === undefined) follower.leadership(leadership)
    },
  })
  const prepared = replica.endReplay().then(() => held && guard?.verifyInSteps())
  await Promise.race([prepared, ordering.failed.then((error) => Promise.reject(error))])
  isReplaying = false
  if (held !== undefined) follower.leadership(held)
}
