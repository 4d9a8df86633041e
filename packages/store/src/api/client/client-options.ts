import type { Address, LoginCredentials, Transport } from '@quorate/transport'
import { z } from 'zod'
import type { CommonOptions } from '../open/options.ts'
import { parseOptions, port } from '../open/parse-options.ts'
import {
  address,
  clusterId,
  credentials,
  peers,
  processOptions,
  withLogger,
} from '../open/process-options.ts'

/** A client, which calls commands and keeps no replica. */
export interface ClientOptions extends Pick<
  CommonOptions,
  'commandTimeoutMs' | 'logger' | 'clock' | 'random'
> {
  /** The addresses of some nodes, in the order in which they are tried. The client then also tries the voters that they name. */
  readonly peers: readonly Address[] | Readonly<Record<number, Address>>
  /** The expected cluster; nodes of another one refuse. @default that of the first node that responds */
  readonly clusterId?: string
  /** How the nodes are reached. @default `tcp()`, which QUORATE_SECRET protects */
  readonly transport?: Transport
  /** The client's login, such as `scramLogin`. @default anonymous, or the subject of its certificate */
  readonly credentials?: LoginCredentials
}

const client = z
  .strictObject({
    ...processOptions,
    peers: z
      .union([z.array(address), peers])
      .refine((some) => Object.keys(some).length > 0, { error: 'must list at least one node' }),
    clusterId: clusterId.exactOptional(),
    transport: port<Transport>('connect').exactOptional(),
    credentials: credentials.exactOptional(),
  })
  .transform(withLogger)

/** @throws TypeError that names every option that is wrong */
export function parseClientOptions(options: ClientOptions): z.output<typeof client> {
  return parseOptions(client, options, 'connectStore')
}
