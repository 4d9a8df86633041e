import type { Address } from '@quorate/transport'
import { address } from '../config/schema.ts'
import { ServerError } from '../errors.ts'

/**
 * The addresses in a `host:port,host:port` list.
 *
 * @throws BOOTSTRAP_INVALID, which quotes no entry: one may be a login, or the part of a password before a comma
 */
export function parseBootstrap(list: string): readonly Address[] {
  const addresses = list.split(',').map((part) => part.trim())
  const wrong = addresses.findIndex((part) => !address.safeParse(part).success)
  if (wrong === -1) return addresses
  throw new ServerError(
    'BOOTSTRAP_INVALID',
    `entry ${wrong + 1} of ${addresses.length} in --bootstrap is not an address`,
    'Set --bootstrap or BOOTSTRAP to a comma-separated list of host:port',
  )
}
