import type { Address } from '@quorate/transport'

/** A TCP address in its two parts; the host of an IPv6 address comes without brackets. */
export interface HostAndPort {
  readonly host: string
  readonly port: number
}

/** Takes a TCP address apart. A host alone gets the port 0. Not for a node's address, which may belong to any transport. */
export function splitAddress(address: Address): HostAndPort {
  const at = address.lastIndexOf(':')
  if (at === -1) return { host: address, port: 0 }
  const host = address.slice(0, at)
  return { host: host.replace(/^\[(.*)\]$/, '$1'), port: Number(address.slice(at + 1)) }
}

/** `host:port`, with brackets around an IPv6 host. */
export function joinAddress({ host, port }: HostAndPort): Address {
  const bare = host.replace(/^\[(.*)\]$/, '$1')
  return bare.includes(':') ? `[${bare}]:${port}` : `${bare}:${port}`
}
