import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { s3Bucket } from '@quorate/archive-s3'
import { type ArchiveOptions, directoryBucket } from '@quorate/store'
import { z } from 'zod'

const [text, whole] = [z.string().min(1), z.coerce.number().int().nonnegative()]

/** README.md describes each variable. */
const variables = z.object({
  PEERS: text.default('127.0.0.1:7001,127.0.0.1:7002,127.0.0.1:7003'),
  HOST: text.default('127.0.0.1'),
  PORT: whole.optional(),
  MONITOR_PORT: whole.optional(),
  OPERATOR_PORT: whole.optional(),
  DATA: text.optional(),
  BOOTSTRAP_UNTIL: whole.max(9_999_999_999, 'expected a Unix time in seconds').default(0),
  MAINTENANCE: z
    .string()
    .regex(/^(?:\d+(?:,\d+)*)?$/, 'expected ids, such as 1,2,3')
    .default(''),
  DRAIN_MS: whole.default(5_000),
  SLOW_COMMAND_MS: whole.positive().default(500),
  SECRETS: text.optional(),
  ARCHIVE: text.optional(),
  ARCHIVE_KEY: z.base64().optional(),
  AWS_ACCESS_KEY_ID: z.string().default(''),
  AWS_SECRET_ACCESS_KEY: z.string().default(''),
  PAYMENT_URL: z.url().optional(),
  PAY_WITHIN_MS: whole.default(15 * 60_000),
  KAFKA_BROKERS: text.optional(),
})

const { data, error } = variables.safeParse(process.env)
if (error !== undefined) throw new Error(`invalid environment: ${z.prettifyError(error)}`)
export const settings = data

export const peers = Object.fromEntries(
  settings.PEERS.split(',').map((address, index) => [index + 1, address]),
)
export const id = Number(process.argv[2])
if (!(id in peers))
  throw new Error(`usage: node main.ts ID, where ID is one of ${Object.keys(peers).join(', ')}`)

export function secretPath(name: string): string {
  return join(settings.SECRETS!, name)
}

export function readSecret(name: string): string {
  return readFileSync(secretPath(name), 'utf8')
}

export function archive(): { readonly archive?: ArchiveOptions } {
  const {
    ARCHIVE: url,
    ARCHIVE_KEY: key,
    AWS_ACCESS_KEY_ID: accessKeyId,
    AWS_SECRET_ACCESS_KEY: secretAccessKey,
  } = settings
  if (url === undefined) return {}
  const bucket = url.includes('://')
    ? s3Bucket({ url, credentials: { accessKeyId, secretAccessKey } })
    : directoryBucket(url)
  return { archive: { bucket, ...(key && { key: Buffer.from(key, 'base64') }) } }
}
