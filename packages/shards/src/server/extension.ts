import type { ControllerChannel } from '@quorate/broker'
import type { HandledApi } from '@quorate/transport'
import type { Commands } from '../leader/commands.ts'
import type { LeaderPorts } from '../leader/leader-ports.ts'
import type { Connections } from '../protocol/connections.ts'
import type { ClientPorts } from './client-handlers.ts'

/** What a server gives its {@link Extension}, once it has locked the disk. */
export interface Host extends Pick<LeaderPorts, 'clock' | 'limits' | 'logger' | 'metrics' | 'report'> {
  readonly id: number
  readonly store: Pick<ControllerChannel, 'attempt' | 'image'>
  readonly connections: Connections
  /** Whether a server has used this disk before. */
  readonly hasLabel: boolean
  readonly brokerEpoch: () => number | undefined
  /** Has the effect of the option `failed`, in the same turn. */
  readonly fail: (cause: unknown) => void
}

/** What a definition adds to a server. */
export interface Extension {
  /** It replaces the option of that name. */
  readonly revision: number
  /** The server calls the storage only afterwards, and closes the result after the replicas. */
  open(host: Host): Promise<{
    readonly commands: Commands
    handlers(ports: ClientPorts): HandledApi[]
    close(): Promise<void>
  }>
}
