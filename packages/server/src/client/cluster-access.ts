import { dirname, resolve } from 'node:path'
import { type LoginCredentials, scramLogin, type Transport } from '@quorate/transport'
import { z } from 'zod'
import { configDocument, readConfigFile } from '../config/config-file.ts'
import { saslMechanism } from '../config/schema.ts'
import { ServerError } from '../errors.ts'
import { type TlsPaths, tlsTransport } from './tls-transport.ts'

const path = z.string().min(1)
const tls = z.strictObject({
  authorities: path.optional(),
  certificate: path.optional(),
  key: path.optional(),
  keyPassword: z.string().min(1).optional(),
})

/** The `--command-config` file; see docs/reference/configuration.md. */
const schema = z.strictObject({
  tls: tls.optional(),
  username: z.string().min(1).optional(),
  password: z.string().min(1).optional(),
  saslMechanism: saslMechanism.optional(),
})

/** The transport and the login of a client. */
export interface ClusterAccess {
  /** Absent: plain TCP. */
  readonly transport?: Transport
  /** Absent: anonymous, or the principal of the client certificate. */
  readonly credentials?: LoginCredentials
}

/**
 * Reads a client's TLS and login settings from the file `commandConfig`. Absent keys come from the variables TLS_AUTHORITIES,
 * TLS_CERTIFICATE and TLS_KEY (paths of PEM files), TLS_KEY_PASSWORD, SASL_USERNAME, SASL_PASSWORD and SASL_MECHANISM.
 *
 * @throws CONFIG_NOT_READABLE, CONFIG_INVALID, TLS_FILES_INVALID, PASSWORD_MISSING
 */
export async function readAccess(
  commandConfig?: string,
  variables: Readonly<Record<string, string | undefined>> = process.env,
): Promise<ClusterAccess> {
  const { tls: paths, credentials } = readClientSettings(commandConfig, variables)
  return {
    ...(paths && { transport: tlsTransport(paths, { requireClientCertificate: false }) }),
    ...(credentials && { credentials }),
  }
}

/** The settings behind a {@link ClusterAccess}, for clients of other protocols. */
export interface ClientSettings extends Pick<ClusterAccess, 'credentials'> {
  readonly tls?: TlsPaths
}

/** Reads the settings as {@link readAccess} does, with the same errors. */
export function readClientSettings(
  commandConfig?: string,
  variables: Readonly<Record<string, string | undefined>> = process.env,
): ClientSettings {
  const given = commandConfig === undefined ? {} : readFile(commandConfig)
  const {
    tls: { authorities, certificate, key, keyPassword = variables['TLS_KEY_PASSWORD'] } = {},
    username = variables['SASL_USERNAME'],
    password = variables['SASL_PASSWORD'],
    saslMechanism: mechanism = mechanismIn(variables['SASL_MECHANISM']),
  } = given
  const paths: TlsPaths = {
    authorities: authorities ?? variables['TLS_AUTHORITIES'],
    certificate: certificate ?? variables['TLS_CERTIFICATE'],
    key: key ?? variables['TLS_KEY'],
  }
  const hasTls = given.tls !== undefined || Object.values(paths).some((one) => one !== undefined)
  if (username !== undefined && password === undefined)
    throw new ServerError(
      'PASSWORD_MISSING',
      `no password is configured for the user ${username}`,
      'Set "password" in the --command-config file, or SASL_PASSWORD',
    )
  // Creating a transport validates the files and opens nothing.
  if (hasTls) tlsTransport({ ...paths, keyPassword }, { requireClientCertificate: false })
  return {
    ...(hasTls && { tls: { ...paths, keyPassword } }),
    ...(username !== undefined &&
      password !== undefined && {
        credentials: scramLogin({ user: username, password, ...(mechanism && { mechanism }) }),
      }),
  }
}

function readFile(file: string): z.output<typeof schema> {
  const value = configDocument(readConfigFile(file, '--command-config'), file).as(schema)
  if (value.tls === undefined) return value
  const fromFile = (one: string | undefined) => one && resolve(dirname(file), one)
  const { authorities, certificate, key } = value.tls
  return {
    ...value,
    tls: {
      ...value.tls,
      authorities: fromFile(authorities),
      certificate: fromFile(certificate),
      key: fromFile(key),
    },
  }
}

function mechanismIn(variable: string | undefined): z.output<typeof saslMechanism> | undefined {
  const result = saslMechanism.optional().safeParse(variable)
  if (result.success) return result.data
  throw new ServerError(
    'CONFIG_INVALID',
    'SASL_MECHANISM is not a known mechanism',
    `Set it to ${saslMechanism.options.join(' or ')}`,
  )
}
