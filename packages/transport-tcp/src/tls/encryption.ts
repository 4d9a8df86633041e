import { type Logger, silentLogger } from '@quorate/base'
import type { Holder } from '../secret/derive.ts'
import { NewestCredentials } from './credentials.ts'
import type { ResolvedTlsOptions } from './options.ts'
import { SecureConnector } from './secure-connector.ts'

/** The TLS of one transport, from its option `tls` or from its secrets. */
export interface Encryption {
  readonly tls: ResolvedTlsOptions
  readonly newest: NewestCredentials
  readonly connector: SecureConnector
  /** Absent with the option `tls`. All holders of a secret have the same certificate, so it is no identity. */
  readonly holders?: readonly Holder[]
}

/** @throws TypeError if the credentials are unusable */
export function certificateEncryption(tls: ResolvedTlsOptions, logger: Logger): Encryption {
  const newest = new NewestCredentials(tls.credentials, logger)
  return { tls, newest, connector: new SecureConnector(tls, newest, false) }
}

/** A process usually has one list, and creates a transport for each of its clients. The keys and contexts cost more than a handshake. */
let last: { readonly of: string; readonly encryption: Promise<Encryption> } | undefined

/** The first of `secrets` is used to connect, and a listener accepts each. */
export function secretEncryption(secrets: readonly string[]): Promise<Encryption> {
  const of = secrets.join()
  if (last?.of !== of) last = { of, encryption: derived(secrets) }
  return last.encryption
}

async function derived(secrets: readonly string[]): Promise<Encryption> {
  // A program without a secret starts sooner without the encoder of certificates.
  const { holderOf } = await import('../secret/derive.ts')
  const holders = secrets.map(holderOf)
  // A client that trusts only its own authority finds a mismatch itself. A listener would just close the connection.
  const own = { ...holders[0]!, requireClientCertificate: true }
  const connector = new SecureConnector(own, new NewestCredentials(own.credentials, silentLogger), true)
  const authorities = holders.map(({ credentials }) => credentials.authorities).join('')
  const trustingAll = ({ serverName, credentials: { certificate, key } }: Holder): Holder => ({
    serverName,
    credentials: { certificate, key, authorities },
  })
  const tls = { ...own, ...trustingAll(own) }
  return {
    tls,
    newest: new NewestCredentials(tls.credentials, silentLogger),
    connector,
    holders: holders.map(trustingAll),
  }
}
