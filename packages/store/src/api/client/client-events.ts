import type { Clock, Random } from '@quorate/base'
import type { Caller } from '../../client/calls/caller.ts'
import { openReader } from '../../client/events/open-reader.ts'
import { comparingCaller } from '../../client/events/tags/comparing-caller.ts'
import type { TransferOptions } from '../../client/events/transfer.ts'
import type { Machine } from '../../state-machine/machine.ts'
import { clientPages } from './client-pages.ts'
import type { KnownNodes } from './known-nodes.ts'

/** Dependencies of {@link clientEvents}. */
export interface ClientEventsOptions extends Omit<TransferOptions, 'ask'> {
  readonly catalog: Machine['events']
  readonly nodes: KnownNodes
  readonly leader: Pick<Caller, 'call'>
  readonly random: Random
  readonly closed: AbortSignal
  /** See `closingClock`. */
  readonly pauses: Clock
}

/** A client's reader of events, and its caller of commands, whose conditions and erasures may need that reader. */
export function clientEvents({
  catalog,
  nodes,
  leader,
  random,
  closed,
  pauses: clock,
  ...pacing
}: ClientEventsOptions) {
  const { logger, timeoutMs } = pacing
  const source = clientPages(nodes.places, nodes.askPlace, pacing, closed, nodes.lost.preferredTo)
  const ports = { catalog, source, isRemote: true, waitMs: timeoutMs / 2, clock, random, logger }
  let erasures = 0
  const { reader, comparison } = openReader({
    ...ports,
    commandTimeoutMs: timeoutMs,
    caller: leader,
    isClosed: () => closed.aborted,
    lastErasure: () => erasures,
    moves: () => nodes.store.moves,
  })
  const comparing = comparingCaller(leader, { ...ports, comparison, reader })
  const call: Caller['call'] = (command, input, take, options) => {
    const result = comparing.call(command, input, take, options)
    return options?.erase === undefined ? result : result.finally(() => (erasures += 1))
  }
  return { ports, reader, caller: { call } }
}
