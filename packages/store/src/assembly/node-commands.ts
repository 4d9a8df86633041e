import type { Asker } from '../protocol/asker.ts'
import type { Definition } from '../schema/definition/parts.ts'
import type { EventHistory } from '../node/event-history.ts'
import { comparingCaller } from '../client/events/tags/comparing-caller.ts'
import type { LogTime } from '../node/leader/log-time.ts'
import type { StoreMeter } from '../node/metrics/store-meter.ts'
import type { StoreNodeOptions } from '../node/node-options.ts'
import type { Replica } from '../node/replica/replica.ts'
import type { Replicated } from '../node/replica/snapshot.ts'
import type { Caller } from '../client/calls/caller.ts'
import { type Commands, commandsOf } from '../client/calls/commands-of.ts'
import { TransactionCallers } from '../features/within/transaction-callers.ts'
import { TransactionHistory } from '../features/within/transaction-history.ts'
import type { Tracer } from '../client/calls/tracer.ts'

/** The parts of a node that its commands use. */
export interface CommandParts {
  readonly caller: Caller
  readonly history: EventHistory
  readonly replica: Pick<Replica, 'history' | 'spans'>
  /** @throws STORE_CLOSED, STORE_FAILED */
  readonly replicated: () => Replicated
  readonly time: LogTime
  readonly meter: StoreMeter | undefined
  readonly tracer: Tracer
}

/** The ways to call the commands of a node's definition. */
export interface NodeCommands<D extends Definition> {
  readonly caller: Pick<Caller, 'call'>
  readonly own: Commands<D>
  onBehalfOf(asker: Asker): Commands<D>
  /** In a transaction of the backend's database. */
  within(transaction: object): Commands<D>
}

export function nodeCommands<D extends Definition>(
  options: StoreNodeOptions<D>,
  parts: CommandParts,
): NodeCommands<D> {
  const { engine, clock, commandTimeoutMs: timeoutMs } = options
  const { history, replica, replicated, time, meter, tracer } = parts
  const transactions = new TransactionCallers({
    ...options,
    folded: replicated,
    restoredAt: () => replicated().sessions.restoredAt,
    wantsSpans: () => options.archiver !== undefined || replica.spans.length > 0,
    taggers: history.comparison.taggers,
    history: new TransactionHistory({
      catalog: engine.events,
      history,
      state: () => replica.history,
    }),
    time,
    timeoutMs,
  })
  const { comparison, reader } = history
  const caller = comparingCaller(parts.caller, { comparison, reader, clock, waitMs: timeoutMs / 2 })
  return {
    caller,
    own: commandsOf(engine, caller, {
      watch: meter && ((call) => meter.called(call)),
      isFromNode: true,
      tracer,
    }),
    onBehalfOf: (asker) =>
      commandsOf(
        engine,
        {
          call: (command, input, take, given) => caller.call(command, input, take, given, asker),
        },
        { tracer },
      ),
    within: (transaction) => commandsOf(engine, transactions.of(transaction), { tracer }),
  }
}
