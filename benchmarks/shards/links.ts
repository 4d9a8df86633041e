import { scramCredential, scramLogin, scramMechanism } from '@quorate/transport'
import { tcp, type TlsCredentials } from '@quorate/transport-tcp'
import { webSocketTransport } from '../../examples/transport-websocket/src/web-socket-transport.ts'

/** How servers and clients reach the servers. With certificates, they also log in. */
export type Link = 'tcp' | 'WebSockets' | TlsCredentials

const mechanism = 'SCRAM-SHA-512'
const password = 'benchmark'

export function clientOptionsOf(link: Link) {
  if (link === 'tcp') return {}
  if (link === 'WebSockets') return { transport: webSocketTransport() }
  return {
    transport: tcp({ tls: { credentials: link } }),
    credentials: scramLogin({ user: 'benchmark', password }),
  }
}

export async function serverOptionsOf(link: Link) {
  if (typeof link === 'string') return clientOptionsOf(link)
  const credential = await scramCredential(mechanism, password)
  return {
    ...clientOptionsOf(link),
    authentication: { mechanisms: [scramMechanism({ mechanism, credentialOf: () => credential })] },
    authorization: { isAllowed: () => true },
  }
}
