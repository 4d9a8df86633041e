import { isIP } from 'node:net'
import { checkServerIdentity } from 'node:tls'
import { type ChannelCredentials, type ChannelOptions, credentials } from '@grpc/grpc-js'

/** Certificates and key in PEM. */
export interface EtcdTls {
  /** The authorities that signed the members' certificates. @default those that Node.js trusts */
  readonly ca?: string | Buffer
  /** The client certificate, if etcd requires one. */
  readonly cert?: string | Buffer
  /** The private key of `cert`. */
  readonly key?: string | Buffer
}

/** The arguments of a gRPC client that secure its channel. */
export interface ChannelSecurity {
  readonly credentials: ChannelCredentials
  readonly options: ChannelOptions
}

/** Secures a channel to `endpoint`. With `tls`, the member's certificate must have the endpoint's host name or IP address. */
export function channelSecurity(endpoint: string, tls: EtcdTls | undefined): ChannelSecurity {
  if (tls === undefined) return { credentials: credentials.createInsecure(), options: {} }
  const [ca, key, cert] = [tls.ca, tls.key, tls.cert].map((pem) =>
    pem === undefined ? null : Buffer.from(pem),
  )
  const ip = ipOf(endpoint)
  if (ip === undefined) return { credentials: credentials.createSsl(ca, key, cert), options: {} }
  // gRPC always sends a server name, and Node.js refuses an IP address there (RFC 6066). So gRPC gets a name that no host has.
  return {
    credentials: credentials.createSsl(ca, key, cert, {
      checkServerIdentity: (_placeholder, peer) => checkServerIdentity(ip, peer),
    }),
    options: { 'grpc.ssl_target_name_override': 'etcd.invalid' },
  }
}

/** The host of `endpoint`, if it is an IP address. gRPC also accepts a scheme, and a list whose first host names the server. */
function ipOf(endpoint: string): string | undefined {
  const [address = ''] = endpoint.replace(/^(?:dns|ipv4|ipv6):(?:\/\/[^/]*\/)?/, '').split(',')
  const host = address.replace(/:\d+$/, '').replace(/^\[(.*)\]$/, '$1')
  return [address, host].find((text) => isIP(text) !== 0)
}
