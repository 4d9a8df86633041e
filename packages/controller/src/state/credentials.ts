import { type Image, type Row, table } from '@quorate/store/core'
import { z } from 'zod'

/** Kafka's numbers for the SCRAM mechanisms (RFC 5802). */
export const ScramMechanism = { sha256: 1, sha512: 2 } as const

const bytes: z.ZodType<Uint8Array> = z.instanceof(Uint8Array)

/**
 * KRaft's UserScramCredentialRecord. Deleting a row is its RemoveUserScramCredentialRecord. The password cannot be recovered
 * from it.
 */
export const credentials = table(
  11,
  {
    name: z.string(),
    /** One of `ScramMechanism`. */
    mechanism: z.int(),
    salt: bytes,
    storedKey: bytes,
    serverKey: bytes,
    iterations: z.int(),
  },
  { key: ['name', 'mechanism'] },
)

/** A user's stored SCRAM credential. */
export type Credential = Row<typeof credentials.fields>

/** The credentials of an image or of a transaction. */
export type CredentialsImage = Image<{ readonly credentials: typeof credentials }>
