import type { Follower, Leadership, Ordering } from '../protocol/ordering.ts'
import type { Replica } from './replica/replica.ts'

/**
 * Lets `follower` follow the log. The batches that are already committed are replayed without indexes, which are then built in
 * bulk. The node does not lead until they are, because its first command would build them in one long pause.
 *
 * @returns when the locally committed batches are applied, and all indexes are built
 * @throws the error that stops the backend until then
 */
export async function followLog(ordering: Ordering, follower: Follower, replica: Replica): Promise<void> {
  let isReplaying = true
  let held: Leadership | undefined
  replica.beginReplay()
  await ordering.follow({
    ...follower,
    leadership(leadership) {
      held = isReplaying && leadership.isOwn && replica.lacksIndexes ? leadership : undefined
      if (held === undefined) follower.leadership(leadership)
    },
  })
  await Promise.race([replica.endReplay(), ordering.failed.then((error) => Promise.reject(error))])
  isReplaying = false
  if (held !== undefined) follower.leadership(held)
}
