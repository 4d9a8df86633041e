import { errorCode, silentLogger } from '@quorate/base'
import { raceSignal } from '@quorate/base/internal'
import { type ClientOptions, connectStore, type StoreClient, StoreError } from '@quorate/store'
import { outageOf } from '@quorate/store/internal'
import { parseBootstrap } from '../../../client/bootstrap.ts'
import { readAccess } from '../../../client/cluster-access.ts'
import type { ClusterCommandOptions } from '../../cluster-command.ts'
import type { Terminal } from '../../terminal.ts'

/** A running store, whose definition is unknown. */
export interface Connection {
  readonly client: StoreClient<{}>
  readonly options: ClientOptions & { readonly peers: readonly string[] }
}

/** Connects to a store, and runs `use` until it finishes or the user interrupts it. */
export async function withStore(
  { bootstrap, commandConfig }: ClusterCommandOptions,
  terminal: Terminal,
  use: (connection: Connection) => Promise<void>,
): Promise<void> {
  const options = {
    peers: parseBootstrap(bootstrap),
    logger: silentLogger,
    ...(await readAccess(commandConfig)),
  }
  await using client = connectStore({}, options)
  const attempt = async (): Promise<void> => {
    try {
      await use({ client, options })
    } catch (error) {
      throw await diagnosed(error, client)
    }
  }
  await raceSignal(attempt(), terminal.signal)
}

/** A request for the leader cannot tell a refused login from an election, and a read that waits for a leader looks like a silent node. */
export async function diagnosed(error: unknown, client: Connection['client']): Promise<unknown> {
  if (errorCode(error) !== 'STORE_NO_LEADER' && errorCode(error) !== 'STORE_UNREACHABLE') return error
  try {
    const status = await client.status()
    const { nodeId, leaderId, ready } = status
    const state = leaderId === undefined ? 'the store has no leader' : 'it is not ready'
    const outage = outageOf(status)
    const why = outage === undefined ? state : `${state}: ${outage.message}`
    return ready
      ? error
      : new StoreError(
          'STORE_NO_LEADER',
          `node ${nodeId} responds, but cannot serve this: ${why}`,
          {},
          { cause: error },
        )
  } catch (cause) {
    return errorCode(cause) === 'STORE_UNREACHABLE' ? cause : error
  }
}

/** Prints `result` as JSON, or else `text`. */
export function show(
  terminal: Terminal,
  { json }: { readonly json?: true },
  result: unknown,
  text: () => string,
): void {
  terminal.print(json ? JSON.stringify(result, undefined, 2) : text())
}
