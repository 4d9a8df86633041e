import { type CommandRequest, passOn, type Recipient, type Reply, replyOf } from '../protocol/reply.ts'
import type { StoreMeter } from '../node/metrics/store-meter.ts'
import type { StoreNodeOptions } from '../node/node-options.ts'
import { Caller } from '../client/calls/caller.ts'
import { forwardThrough } from '../node/rpc/forward-through.ts'
import type { MigrationRunner } from '../node/schema/migration-runner.ts'
import { healthOf } from '../problems/backend-health.ts'
import type { Tracer } from '../client/calls/tracer.ts'

/** The parts of a node that its own commands pass. */
export interface CallingParts {
  readonly meter: StoreMeter | undefined
  readonly tracer: Pick<Tracer, 'wantsTimes'>
  readonly migrations: Pick<MigrationRunner, 'hold'>
  readonly offset: () => number
  /** Handles a request while this node leads. */
  readonly answer: (request: CommandRequest, recipient: Recipient) => void
  /** See `EventHistory.beforeSending`. */
  readonly beforeSending: (request: CommandRequest) => Promise<unknown> | undefined
}

/** Sends the commands of a node to itself or to the leader. */
export function nodeCaller(
  { engine, ordering, clock, random, commandTimeoutMs, limits }: StoreNodeOptions<any>,
  { meter, tracer, migrations, offset, answer, beforeSending }: CallingParts,
): Caller {
  const { forward, close } = forwardThrough(
    ordering,
    engine,
    () => meter?.add('store_forwarded_commands', 1),
    () => tracer.wantsTimes,
    limits.maxFrameBytes,
    clock,
    limits.backpressure,
  )
  return new Caller({
    clock,
    random,
    timeoutMs: commandTimeoutMs,
    offset,
    onClose: close,
    explain: () => {
      const text = healthOf(ordering)?.whyNoLeader?.()
      if (text !== undefined) return { text, cause: undefined }
      const cause = ordering.appendFailure
      return cause && { text: `cannot append to the log: ${cause.message}`, cause }
    },
    send: (leaderId, request, recipient) => {
      if (leaderId === ordering.nodeId) return answer(request, recipient)
      let sent: Promise<Reply> | undefined
      const resume = (): Promise<Reply> => (sent = replyOf((later) => forward(leaderId, request, later)))
      const held = beforeSending(request)?.then(resume) ?? migrations.hold(request.command, resume)
      if (held === undefined) forward(leaderId, request, recipient)
      else
        passOn(
          held.then((reply) => sent ?? unsent(reply)),
          recipient,
        )
    },
  })
}

function unsent(reply: Reply): Reply {
  return reply.kind === 'failed' ? { ...reply, isUnsent: true } : reply
}
