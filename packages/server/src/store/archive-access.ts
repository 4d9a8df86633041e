import { stat } from 'node:fs/promises'
import { errorCode, type Logger, silentLogger } from '@quorate/base'
import { type ArchiveAccess, directoryBucket } from '@quorate/store'
import { ServerError } from '../errors.ts'

/** The options that name an archive. */
export interface ArchiveFlags {
  readonly archive: string
  readonly folder?: string
  readonly region?: string
}

/** The bucket, with the secrets from the environment. @throws USAGE */
export async function archiveAccess(
  flags: ArchiveFlags,
  warn: ((text: string) => void) | undefined,
): Promise<ArchiveAccess> {
  const text = process.env['ARCHIVE_KEY']
  const key = text ? Buffer.from(text, 'base64') : undefined
  if (key !== undefined && key.length !== 32)
    throw new ServerError(
      'USAGE',
      'ARCHIVE_KEY is not 32 bytes in Base64',
      "Set it to the store's key, or unset it",
    )
  return { bucket: await bucketOf(flags, warn), ...(key && { key }) }
}

async function bucketOf(
  { archive: url, folder, region }: ArchiveFlags,
  warn: ((text: string) => void) | undefined,
): Promise<ArchiveAccess['bucket']> {
  if (!/^[a-z\d]+:\/\//i.test(url)) {
    if (folder !== undefined || region !== undefined)
      throw new ServerError(
        'USAGE',
        '--folder and --region are for an S3 bucket',
        'Give --archive the whole path of the directory',
      )
    // The value may be the address of a bucket with a login, but without a scheme.
    const hint = 'Give --archive a directory, or the https address of an S3 bucket'
    const found = await stat(url).catch((cause: unknown) => {
      throw new ServerError('USAGE', `--archive is not a directory (${errorCode(cause)})`, hint, { cause })
    })
    if (!found.isDirectory()) throw new ServerError('USAGE', '--archive is not a directory', hint)
    return directoryBucket(url)
  }
  const {
    AWS_ACCESS_KEY_ID: accessKeyId,
    AWS_SECRET_ACCESS_KEY: secretAccessKey,
    AWS_SESSION_TOKEN: sessionToken,
  } = process.env
  if (!accessKeyId || !secretAccessKey)
    throw new ServerError(
      'USAGE',
      'the bucket needs credentials',
      'Set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY',
    )
  const { s3Bucket } = await import('@quorate/archive-s3')
  const credentials = { accessKeyId, secretAccessKey, ...(sessionToken && { sessionToken }) }
  try {
    return s3Bucket({
      url,
      credentials,
      logger: warningsTo(warn),
      ...(folder && { folder }),
      ...(region && { region }),
    })
  } catch (cause) {
    throw new ServerError('USAGE', (cause as Error).message, 'Correct --archive, --folder or --region', {
      cause,
    })
  }
}

/** A logger that prints warnings and errors on standard error. */
export function warningsTo(warn: ((text: string) => void) | undefined): Logger {
  const print = (_: object, message: string): void => warn?.(message)
  return { ...silentLogger, warn: print, error: print }
}
