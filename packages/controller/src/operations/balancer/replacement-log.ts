import type { Logger } from '@quorate/base'
import type { Replacement } from '../../state/balancer-rows.ts'

/** Writes a line when a broker's replacement begins, and one when it ends. It reads committed rows, because a command cannot log. */
export class ReplacementLog {
  #known: readonly Replacement[] | undefined

  update(current: readonly Replacement[], logger: Logger): void {
    // What was finished before this node started is no news.
    const known = this.#known ?? current.filter(({ isDone }) => isDone)
    this.#known = current
    for (const { brokerId, cause, isDone } of current) {
      const wasDone = known.find((each) => each.brokerId === brokerId)?.isDone
      if (wasDone === isDone) continue
      const fields = { brokerId, cause }
      if (wasDone !== false) logger.info(fields, `the balancer is replacing the ${cause} broker ${brokerId}`)
      if (isDone)
        logger.info(fields, `the balancer has replaced broker ${brokerId}, which has no replica left`)
    }
    for (const { brokerId, cause, isDone } of known)
      if (!isDone && !current.some((each) => each.brokerId === brokerId))
        logger.info(
          { brokerId, cause },
          `the balancer no longer replaces broker ${brokerId}, which is in service`,
        )
  }
}
