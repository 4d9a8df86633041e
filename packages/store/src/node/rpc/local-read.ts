import type { Clock, Logger, Random } from '@quorate/base'
import type { Request } from '../../state-machine/engine.ts'
import { StoreError } from '../../errors.ts'
import type { State } from '../../state-machine/image/state.ts'
import type { Machine } from '../../state-machine/machine.ts'
import { logCommandError } from '../../client/calls/node-errors.ts'
import { ByteWriter } from '../../schema/bytes/byte-writer.ts'
import { type CommandRequest, failure, type Reply } from '../../protocol/reply.ts'

/** Dependencies of {@link readLocally}. */
export interface ReadPorts {
  readonly clock: Clock
  readonly random: Random
  readonly logger: Logger
  readonly restoredAt: () => number
}

/** Runs a read-only command on this node's state, whether or not it leads. Nothing is written. */
export function readLocally(
  engine: Machine,
  state: State,
  request: Request & Partial<CommandRequest>,
  { clock, random, logger, restoredAt }: ReadPorts,
): Reply {
  // It leads nothing, and has heard nothing that a leader would have.
  const leading = {
    now: clock.wallTime(),
    up: () => 0,
    restoredAt,
    random,
    memories: new Map(),
    call: request,
  }
  try {
    const { answer, count, again } = engine.decide(state, request, leading, new ByteWriter(256))
    if (count === 0 && !again) return { kind: 'answered', answer, offset: state.offset }
    const message = `${request.command} writes, so it cannot run as a local read; call it with \`execute\``
    return failure(request.command, new StoreError('STORE_READ_ONLY', message))
  } catch (error) {
    logCommandError(logger, request.command, error)
    return failure(request.command, error)
  }
}
