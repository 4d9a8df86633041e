import { type Clock, type Logger, type Random, systemClock, systemRandom } from '@quorate/base'
import { childLogger } from '@quorate/base/internal'
import { maxNodeId } from '@quorate/raft/internal'
import type { LoginCredentials } from '@quorate/transport'
import { z } from 'zod'
import { defaultLogger } from '../../problems/default-logger.ts'
import { port } from './parse-options.ts'

/** The options that every node and every client has. */
export const processOptions = {
  commandTimeoutMs: z.number().positive().default(4_000),
  logger: port<Logger>('debug', 'info', 'warn', 'error').optional(),
  clock: port<Clock>('now', 'wallTime', 'setTimer').default(systemClock),
  random: z.custom<Random>((random) => typeof random === 'function').default(() => systemRandom),
}

export const address = z.string().min(1)
export const clusterId = z.string().min(1).max(100)
export const credentials = port<LoginCredentials>('begin')
export const peers = z.record(z.coerce.number<string>().int().min(0).max(maxNodeId), address)

/** Fills in the default logger, which needs the clock. The logger of the result never throws. */
export function withLogger<Options extends { readonly logger?: Logger | undefined; readonly clock: Clock }>(
  options: Options,
): Omit<Options, 'logger'> & { readonly logger: Logger } {
  return { ...options, logger: childLogger(options.logger ?? defaultLogger(options.clock)) }
}
