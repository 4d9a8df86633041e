import type { Logger } from '@quorate/base'
import type { ControllerImage } from '@quorate/controller'
import { isReplica, partitionKey } from '../../delta-applier/local-partitions.ts'
import { BrokerError } from '../../errors.ts'
import { isTopicId, type LogName } from '../partition/log-name.ts'
import type { KeptLogs } from '../replicas/replicas.ts'
import { Serial, visitAll } from '../../serial.ts'
import type { SetAsideLogs } from './set-aside-logs.ts'

/**
 * Keeps the logs that `image` does not assign to the broker. The metadata may have forgotten them rather than removed them.
 *
 * @returns false if the storage cannot record that, so that the next start must decide again
 */
export async function keepUnknownLogs(
  aside: SetAsideLogs,
  image: ControllerImage,
  brokerId: number,
): Promise<boolean> {
  const unknown: LogName[] = []
  await visitAll(await aside.load(), (log) => {
    if (log.kind !== undefined && log.kind !== 'damaged') return
    if (!isReplica(brokerId, image.partitions.get([log.topicId, log.partitionId]))) unknown.push(log)
  })
  // The partition's own log comes last, because the newest kept log is the one that is adopted.
  for (const { name, key } of unknown.toSorted(
    (a, b) => Number(a.kind === undefined) - Number(b.kind === undefined),
  ))
    await aside.setAside(name, key, 'kept')
  return aside.canRename || aside.kept().length === 0
}

/** Implements `Replicas.keptLogs`. */
export function keptLogs(aside: SetAsideLogs, logger: Logger): KeptLogs {
  const changes = new Serial()
  /** Two requests must not change the same log. */
  const change = (name: string, apply: (log: LogName) => Promise<void>): Promise<void> =>
    changes.run(async () => {
      const log = aside.findKept(name)
      if (log !== undefined) return apply(log)
      throw new BrokerError('BROKER_LOG_NOT_KEPT', `this broker keeps no log named ${name}`, { name })
    })
  return {
    list: () => aside.kept().map(({ name, topicId, partitionId }) => ({ name, topicId, partitionId })),
    remove: (name) =>
      change(name, async () => {
        await aside.delete(name)
        logger.info({ log: name }, 'removed a kept log on request')
      }),
    move: (name, topicId) =>
      change(name, ({ partitionId }) => {
        if (!isTopicId(topicId)) throw new TypeError(`${topicId} is not a topic id`)
        if (aside.canRename) return aside.setAside(name, partitionKey(topicId, partitionId), 'kept')
        throw new BrokerError('BROKER_STORAGE_FAILED', `the storage cannot rename ${name}`, { log: name })
      }),
  }
}
