import type { Transport } from '@quorate/transport'
import { tcp, type TcpOptions, tlsFiles, type TlsOptions } from '@quorate/transport-tcp'
import { ServerError } from '../errors.ts'

/** Paths of PEM files. */
export interface TlsPaths {
  readonly certificate?: string | undefined
  readonly key?: string | undefined
  /** The passphrase of an encrypted `key`. */
  readonly keyPassword?: string | undefined
  readonly authorities?: string | undefined
  readonly minVersion?: TlsOptions['minVersion']
}

/** TCP with the PEM files at these paths. @throws TLS_FILES_INVALID */
export function tlsTransport(
  paths: TlsPaths,
  tls: Omit<TlsOptions, 'credentials'> = {},
  options: Omit<TcpOptions, 'tls'> = {},
): Transport {
  return tcp({ ...options, tls: tlsFromFiles(paths, tls) })
}

/** TLS options with the PEM files at these paths, which are read and validated now. @throws TLS_FILES_INVALID */
export function tlsFromFiles(
  { keyPassword: passphrase, minVersion, ...paths }: TlsPaths,
  options: Omit<TlsOptions, 'credentials'>,
): TlsOptions {
  try {
    const present = Object.fromEntries(
      Object.entries({ ...paths, passphrase }).filter(([, path]) => path !== undefined),
    )
    const tls = { ...options, ...(minVersion && { minVersion }), credentials: tlsFiles(present) }
    // Creating a transport validates the credentials and opens nothing.
    tcp({ tls, secret: 'none' })
    return tls
  } catch (cause) {
    throw new ServerError(
      'TLS_FILES_INVALID',
      `the TLS files cannot be used: ${(cause as Error).message}`,
      'Check the paths and permissions, that the key matches the certificate, and "keyPassword" if it is encrypted',
      { cause },
    )
  }
}
