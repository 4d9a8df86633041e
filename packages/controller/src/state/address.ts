/** How an end point stores an address. */
export interface HostAndPort {
  readonly host: string
  readonly port: number
}

/** The port of an end point whose `host` is a whole address. It cannot be 0, because `name:0` is an address too. */
export const noPort = -1

/** Stores any address so that {@link addressOfEndPoint} returns it unchanged. Only a canonical `host:port` is split. */
export function endPointOfAddress(address: string): HostAndPort {
  const [, host, port] = /^(.+):(\d{1,5})$/s.exec(address) ?? []
  const split = { host: withoutBrackets(host ?? ''), port: Number(port) }
  const isValid = split.host.length > 0 && split.host.length <= 255 && split.port <= 65_535
  return isValid && addressOfEndPoint(split) === address ? split : { host: address, port: noPort }
}

/** The address of an end point, as its transport knows it. An IPv6 host gets brackets. */
export function addressOfEndPoint({ host, port }: HostAndPort): string {
  if (port === noPort) return host
  const bare = withoutBrackets(host)
  return bare.includes(':') ? `[${bare}]:${port}` : `${bare}:${port}`
}

function withoutBrackets(host: string): string {
  return host.replace(/^\[(.*)\]$/, '$1')
}
