import { readFile, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { type Credential, ScramMechanism } from '@quorate/controller'
import { scramCredential } from '@quorate/transport'
import type { KafkaConfig } from 'kafkajs'

/** The authentication modes: none, certificates, or a password for clients. */
export const securities = ['none', 'mtls', 'scram'] as const
/** One of {@link securities}. */
export type Security = (typeof securities)[number]

/** The security settings of a cluster. */
export interface Protection {
  /** Lines that are added to the config file of every node. `NODE` is replaced by its id. */
  readonly configText: string
  /** The security keys of a Kafka listener, with the same placeholder. */
  readonly listenerLines: readonly string[]
  readonly kafkaSecurity: Pick<KafkaConfig, 'sasl' | 'ssl'>
  /** The initial users. */
  readonly users: readonly Credential[]
  /** The file for `--command-config`, if clients must authenticate. */
  readonly commandConfig?: string
  /** How to log in to the console. */
  readonly consoleLogin?: string
}

const name = 'demonstration'
const password = 'not a secret'
const mechanism = 'SCRAM-SHA-512'

/** Writes the certificates of the nodes and the client to `directory`, and returns the settings that refer to them. */
export async function protect(
  security: Security,
  directory: string,
  nodeIds: readonly number[],
): Promise<Protection> {
  if (security === 'none') return { configText: '', listenerLines: [], kafkaSecurity: {}, users: [] }
  await writeCertificates(directory, [...nodeIds.map(String), name])
  const nodes = nodeIds.map((id) => `User:CN=${id}`)
  const client = security === 'mtls' ? `User:CN=${name}` : `User:${name}`
  const commandConfig = join(directory, 'client.yaml')
  const proof =
    security === 'mtls'
      ? `tls: { authorities: authority.crt, certificate: ${name}.crt, key: ${name}.key }`
      : `tls: { authorities: authority.crt }\nusername: ${name}\npassword: ${password}`
  await writeFile(commandConfig, `${proof}\n`, { mode: 0o600 })
  const listenerLines = [
    'tls: { certificate: ../NODE.crt, key: ../NODE.key, authorities: ../authority.crt }',
    ...(security === 'scram' ? [`saslMechanisms: [${mechanism}]`] : []),
  ]
  const pem = (file: string): Promise<string> => readFile(join(directory, file), 'utf8')
  const ca = await pem('authority.crt')
  return {
    listenerLines,
    kafkaSecurity:
      security === 'mtls'
        ? { ssl: { ca, cert: await pem(`${name}.crt`), key: await pem(`${name}.key`) } }
        : { ssl: { ca }, sasl: { mechanism: 'scram-sha-512', username: name, password } },
    configText: `${listenerLines.join('\n')}
authorizer: StandardAuthorizer
superUsers: ${JSON.stringify([...nodes, client])}
`,
    users:
      security === 'scram'
        ? [{ name, mechanism: ScramMechanism.sha512, ...(await scramCredential(mechanism, password)) }]
        : [],
    commandConfig,
    consoleLogin:
      security === 'mtls'
        ? `Trust authority.crt, and present ${name}.crt with its key.`
        : `Trust authority.crt, and log in as "${name}" with the password "${password}".`,
  }
}

/** Writes `authority.crt`, and a certificate with its key for each of `names`. All are valid for a day. */
async function writeCertificates(directory: string, names: readonly string[]): Promise<void> {
  // Only the secured modes pay for loading it.
  const { generate } = await import('selfsigned')
  const authority = await generate([{ name: 'commonName', value: 'authority' }], {
    keyType: 'ec',
    algorithm: 'sha256',
    extensions: [
      { name: 'basicConstraints', cA: true, critical: true },
      { name: 'keyUsage', keyCertSign: true, critical: true },
    ],
  })
  await writeFile(join(directory, 'authority.crt'), authority.cert)
  for (const value of names) {
    const { cert, private: key } = await generate([{ name: 'commonName', value }], {
      keyType: 'ec',
      algorithm: 'sha256',
      ca: { key: authority.private, cert: authority.cert },
      extensions: [
        { name: 'extKeyUsage', serverAuth: true, clientAuth: true },
        { name: 'subjectAltName', altNames: [{ type: 7, ip: '127.0.0.1' }] },
      ],
    })
    await writeFile(join(directory, `${value}.crt`), cert)
    await writeFile(join(directory, `${value}.key`), key, { mode: 0o600 })
  }
}
