import type { Logger } from '@quorate/base'
import { headersProblem } from './headers.ts'

/** The keys with which requests are signed. */
export interface S3Credentials {
  readonly accessKeyId: string
  readonly secretAccessKey: string
  /** Of temporary credentials. */
  readonly sessionToken?: string | undefined
  /** If a function returns it, the bucket reuses the credentials until five minutes before it, or for half of a shorter life. */
  readonly expiration?: Date | undefined
}

/** Options of {@link s3Bucket}. */
export interface S3Options {
  /** The address of a bucket that exists: `https://NAME.s3.REGION.amazonaws.com`, or `https://HOST/NAME`. */
  readonly url: string
  /** A function is called for every request, unless its result has an `expiration`, as the AWS SDK's temporary credentials do. */
  readonly credentials: S3Credentials | (() => S3Credentials | Promise<S3Credentials>)
  /** The prefix of the keys, such as `shop/production`: letters, digits, `-`, `_` and `.`, in parts that slashes separate. @default none */
  readonly folder?: string
  /** @default the region in an address of AWS, Cloudflare R2 or Backblaze B2, and otherwise `us-east-1` */
  readonly region?: string
  /**
   * Extra headers, which are signed: `{ 'x-amz-server-side-encryption': 'aws:kms' }`. Those that start with `x-amz-` go with uploads
   * only, except that a customer's key also goes with downloads, and `x-amz-expected-bucket-owner` and `x-amz-request-payer` with
   * every request.
   * @default none
   */
  readonly headers?: Readonly<Record<string, string>>
  /** Milliseconds for one attempt of a request, which carries up to about 8 MiB. @default 30_000 */
  readonly requestTimeoutMs?: number
  /** Receives a warning for each attempt that is repeated, and one if the bucket keeps old versions. @default a process warning for each distinct message, at most once a minute */
  readonly logger?: Logger
}

const names = new Set(['url', 'credentials', 'folder', 'region', 'headers', 'requestTimeoutMs', 'logger'])
const validFolder = /^(?:[\w-][\w.-]*(?:\/|$))+$/

/** No message quotes a value, because a misplaced one may be a secret. @throws TypeError */
export function assertOptions(options: S3Options): void {
  const { url, credentials, folder, region, headers = {}, requestTimeoutMs = 1, logger } = options ?? {}
  const unknown = Object.keys(options ?? {}).find((name) => !names.has(name))
  if (unknown !== undefined) throw invalid(`there is no option ${unknown}`)
  const address = typeof url === 'string' ? URL.parse(url) : null
  if (address === null || !['http:', 'https:'].includes(address.protocol))
    throw invalid('url must be like https://NAME.s3.REGION.amazonaws.com or https://HOST/NAME')
  if (address.username + address.password + address.search + address.hash !== '')
    throw invalid('url must have no user, query or fragment')
  if (!/^\/(?:[^/]+\/?)?$/.test(address.pathname))
    throw invalid('url must end with the bucket; give the rest as `folder`')
  if (typeof credentials !== 'function') assertCredentials(credentials)
  if (
    folder !== undefined &&
    !(typeof folder === 'string' && folder.length <= 800 && validFolder.test(folder))
  )
    throw invalid('folder must have up to 800 letters, digits, -, _ and ., in parts that slashes separate')
  if (region !== undefined && !(typeof region === 'string' && /^[\w-]+$/.test(region)))
    throw invalid('region must be a name such as eu-west-1')
  const problem = headersProblem(headers)
  if (problem !== undefined) throw invalid(problem)
  if (!(typeof requestTimeoutMs === 'number' && requestTimeoutMs > 0 && requestTimeoutMs < 2 ** 31))
    throw invalid('requestTimeoutMs must be a positive number')
  if (logger !== undefined && typeof logger?.warn !== 'function') throw invalid('logger must have warn')
}

/** A header with other characters would be quoted in the runtime's error. @throws TypeError */
export function assertCredentials(given: S3Credentials): void {
  const { accessKeyId, secretAccessKey, sessionToken } = given ?? {}
  const isKey = (key: unknown): boolean => typeof key === 'string' && /^[!-~]+$/.test(key)
  if (![accessKeyId, secretAccessKey, sessionToken || 'none'].every(isKey))
    throw invalid('credentials must have accessKeyId and secretAccessKey, without spaces or line breaks')
}

function invalid(message: string): TypeError {
  return new TypeError(`s3Bucket: ${message}`)
}
