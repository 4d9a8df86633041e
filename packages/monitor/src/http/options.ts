import type { TlsOptions } from '@quorate/transport-tcp'

/** The settings of an HTTP listener, which serves `/livez`, `/readyz`, `/metrics` and a web console. */
export interface HttpOptions {
  /** The address to listen on. Probes and scrapes from other machines need `0.0.0.0`. @default '127.0.0.1' */
  readonly host?: string
  /** With 0 the system chooses a port. */
  readonly port: number
  /** Names that `/metrics` and the console accept in the Host header, besides IP addresses, `localhost`, `host` and those of the certificate. @default none */
  readonly allowedHosts?: readonly string[]
  /** Whether to serve the web console at `/`. @default true */
  readonly console?: boolean
  /** Serves HTTPS. `/metrics` and the console then require a client certificate from `authorities` or a password; the probes never do. @default plain HTTP */
  readonly tls?: Pick<TlsOptions, 'credentials' | 'minVersion'>
}
