import { type Logger, systemClock } from '@quorate/base'
import { z } from 'zod'
import type { FirstLoad } from '../../backends/raft/raft-options.ts'
import { defaultLogger } from '../../problems/default-logger.ts'
import { Retry, type RetryPolicy, type RetryPorts } from '../../problems/retry.ts'
import type { Position } from '../../protocol/ordering.ts'
import { readJson, writeJson } from './durable-file.ts'
import { layoutOf } from './identity.ts'

const schema = z.object({ version: z.literal(1), offset: z.int().min(0).optional() })

const policy: RetryPolicy = {
  code: 'STORE_MAINTENANCE_FAILED',
  what: 'cannot record that this node has caught up, so it will need a leader after a restart',
  backoff: { minMs: 100, maxMs: 10_000 },
  afterMs: 0,
}

/**
 * Keeps the {@link FirstLoad} of the directory `path`. The caller must wait for it before the log gets its first record, because
 * a log without the file counts as loaded: earlier releases and single nodes write none.
 *
 * @throws what the file system throws
 */
export async function openFirstLoad(
  path: string,
  isLogEmpty: boolean,
  ports: RetryPorts,
): Promise<Required<FirstLoad> & { close(): Promise<void> }> {
  const file = layoutOf(path).loaded
  if (isLogEmpty) await writeJson(file, { version: 1 })
  const closing = new AbortController()
  const write = async (offset: Position): Promise<void> => {
    using retry = new Retry(ports, policy)
    do {
      try {
        return await writeJson(file, { version: 1, offset })
      } catch (error) {
        await retry.wait(error, closing.signal)
      }
    } while (!closing.signal.aborted)
  }
  let written = Promise.resolve()
  return {
    offset: isLogEmpty ? Infinity : await readOffset(file, ports.logger),
    record: (offset) => void (written = written.then(() => write(offset))),
    close() {
      closing.abort()
      return written
    },
  }
}

/** Warns if the stopped node in `path` may never have caught up. Its log may still be all that is left, so nothing refuses it. */
export async function warnIfPartlyLoaded(path: string): Promise<void> {
  const logger = defaultLogger(systemClock)
  if ((await readOffset(layoutOf(path).loaded, logger)) < Infinity) return
  const message = `the node in ${path} has not recorded that it ever caught up, so it may have only a part of the store; prefer another node's directory`
  logger.warn({ code: 'STORE_NODE_EMPTY' }, message)
}

async function readOffset(file: string, logger: Logger): Promise<Position> {
  try {
    const stored = await readJson(file)
    return stored === undefined ? 0 : (schema.parse(stored).offset ?? Infinity)
  } catch (err) {
    const message = `cannot read ${file}; this node serves reads once it has caught up with a leader, and then replaces the file`
    logger.warn({ code: policy.code, err }, message)
    return Infinity
  }
}
