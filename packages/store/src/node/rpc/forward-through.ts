import type { Clock } from '@quorate/base'
import type { Machine } from '../../state-machine/machine.ts'
import type { Ordering } from '../../protocol/ordering.ts'
import type { BackpressureLimits } from '../../protocol/backpressure-limits.ts'
import { Forwarder } from '../../client/calls/forwarder.ts'

/** Forwards a node's commands to the leader, each on the path that its definition selects. */
export function forwardThrough(
  ordering: Pick<Ordering, 'ask' | 'askWithFetch'>,
  { commands }: Pick<Machine, 'commands'>,
  onForwarded: () => void,
  wantsTimes: () => boolean,
  maxFrameBytes: number | undefined,
  clock: Clock,
  backpressure: BackpressureLimits | undefined,
): Pick<Forwarder, 'forward' | 'close'> {
  const usual = new Forwarder(
    (leaderId, message) => ordering.ask(leaderId, message),
    wantsTimes,
    maxFrameBytes,
    clock,
    backpressure,
  )
  const withFetch = ordering.askWithFetch
    ? new Forwarder(ordering.askWithFetch.bind(ordering), undefined, maxFrameBytes, clock)
    : usual
  return {
    forward(leaderId, request, recipient) {
      onForwarded()
      const forwarder = commands.get(request.command)?.withFetch === true ? withFetch : usual
      forwarder.forward(leaderId, request, recipient)
    },
    // A command with `withFetch` is never deferred.
    close: () => usual.close(),
  }
}
