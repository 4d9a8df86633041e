import { createHash } from 'node:crypto'
import { backoffMs, errorCode, sleep, systemClock, systemRandom } from '@quorate/base'
import { isInstance, warningLogger } from '@quorate/base/internal'
import { AwsV4Signer } from 'aws4fetch'
import { CredentialSource } from './credentials.ts'
import { ExtraHeaders, type Operation } from './headers.ts'
import type { S3Credentials, S3Options } from './options.ts'
import { rootOf, textOf } from './xml.ts'

/** One request to the bucket. */
export interface S3Request {
  readonly operation: Operation
  /** What follows the bucket's address and a slash, encoded. */
  readonly path: string
  readonly body?: Uint8Array
  readonly signal: AbortSignal | undefined
}

/** A request that has failed. `code` is that of S3 or of the system. It has no cause, which could hold the request's headers. */
export class S3Error extends Error {
  readonly code: string
  readonly isTransient: boolean

  constructor(code: string, message: string, isTransient: boolean) {
    super(message)
    this.code = code
    this.isTransient = isTransient
  }
}

const methods = { put: 'PUT', get: 'GET', list: 'GET', delete: 'DELETE' } as const
const maxAttempts = 4
const backoff = { minMs: 100, maxMs: 2_000 }
const retryCode = 'ARCHIVE_S3_RETRY'
const versionedCode = 'ARCHIVE_S3_VERSIONED'
/** S3 gives these with a status below 500, and documents that a retry helps. */
const transientCodes: ReadonlySet<string> = new Set([
  'RequestTimeout',
  'OperationAborted',
  'BadDigest',
  'IncompleteBody',
])
/** Other credentials may help after these. */
const refusalCodes: ReadonlySet<string> = new Set([
  'AccessDenied',
  'ExpiredToken',
  'InvalidAccessKeyId',
  'InvalidToken',
  'SignatureDoesNotMatch',
  'TokenRefreshRequired',
])

/** Signs and sends requests, and repeats those that fail for a moment. Every request of a bucket is idempotent. */
export class S3Client {
  readonly #options: S3Options
  readonly #credentials: CredentialSource
  readonly #headers: ExtraHeaders
  readonly #base: string
  readonly #logger: NonNullable<S3Options['logger']>
  /** Signing keys, by secret and day. */
  readonly #keys = new Map<string, ArrayBuffer>()
  #isVersioned = false

  constructor(options: S3Options) {
    const { credentials, url, headers, logger = warningLogger([retryCode, versionedCode]) } = options
    this.#options = { ...options }
    this.#credentials = new CredentialSource(credentials, systemClock, (error, inUse) => {
      const reason = redacted(
        isInstance(error, Error) ? error.message : String(error),
        this.#secretsOf(inUse),
      )
      logger.warn({ code: retryCode }, `cannot renew the credentials; using the earlier ones: ${reason}`)
    })
    this.#headers = new ExtraHeaders(headers)
    this.#base = new URL(url).href.replace(/\/?$/, '/')
    this.#logger = logger
  }

  /** @param read - takes the body of a successful response @throws S3Error, the signal's reason */
  async send<Result>(request: S3Request, read: (body: Uint8Array) => Result): Promise<Result> {
    for (let attempt = 1; ; attempt++) {
      try {
        return read(await this.#attempt(request))
      } catch (error) {
        request.signal?.throwIfAborted()
        if (!(error instanceof S3Error && error.isTransient) || attempt === maxAttempts) throw error
        this.#logger.warn(
          { code: retryCode, method: methods[request.operation], attempt },
          `a request to S3 has failed; retrying: ${error.message}`,
        )
      }
      await sleep(systemClock, backoffMs(attempt - 1, systemRandom, backoff), request.signal)
    }
  }

  async #attempt({ operation, path, body, signal: given }: S3Request): Promise<Uint8Array> {
    const { region, requestTimeoutMs = 30_000 } = this.#options
    const method = methods[operation]
    const late = new AbortController()
    const expire = (): void =>
      late.abort(new S3Error('ETIMEDOUT', `no response within ${requestTimeoutMs} ms`, true))
    using _ = { [Symbol.dispose]: systemClock.setTimer(requestTimeoutMs, expire) }
    const abort = (): void => late.abort(given?.reason)
    given?.throwIfAborted()
    given?.addEventListener('abort', abort)
    using _listener = { [Symbol.dispose]: () => given?.removeEventListener('abort', abort) }
    const { signal } = late
    const { cached } = this.#credentials
    const credentials = cached ?? (await this.#credentials.fetch(signal))
    const { accessKeyId, secretAccessKey, sessionToken } = credentials
    if (this.#keys.size > 8) this.#keys.clear()
    const signed = await new AwsV4Signer({
      method,
      url: this.#base + path,
      headers: {
        ...this.#headers.of(operation),
        // Other vendors' servers refuse the newer checksums.
        ...(body && { 'content-md5': createHash('md5').update(body).digest('base64') }),
      },
      allHeaders: true,
      accessKeyId,
      secretAccessKey,
      ...(sessionToken && { sessionToken }),
      ...(region && { region }),
      service: 's3',
      cache: this.#keys,
    }).sign()
    let response: Response, bytes: Uint8Array
    try {
      const sent = { method, headers: signed.headers, body: (body as Uint8Array<ArrayBuffer>) ?? null }
      response = await fetch(signed.url, { ...sent, redirect: 'manual', signal })
      bytes = new Uint8Array(await response.arrayBuffer())
    } catch (error) {
      signal.throwIfAborted()
      const cause = (error as Error).cause ?? error
      const code = errorCode(cause) ?? 'ECONNRESET'
      const reason = (isInstance(cause, Error) && cause.message) || code
      throw new S3Error(
        code,
        redacted(`cannot reach ${signed.url.host}: ${reason}`, this.#secretsOf(credentials)),
        true,
      )
    }
    if (!this.#isVersioned && showsVersions(response.headers, signed.url)) this.#warnOfVersions()
    if (response.ok) return bytes
    const error = errorOf(response, bytes, this.#secretsOf(credentials))
    if (!refusalCodes.has(error.code)) throw error
    this.#credentials.discard(credentials)
    throw new S3Error(error.code, error.message, error.isTransient || cached !== undefined)
  }

  #secretsOf({ accessKeyId, secretAccessKey, sessionToken }: S3Credentials): Secrets {
    return [sessionToken, secretAccessKey, accessKeyId, ...this.#headers.secrets]
  }

  #warnOfVersions(): void {
    this.#isVersioned = true
    this.#logger.warn(
      { code: versionedCode },
      'the bucket keeps old versions, so expired and erased data stays readable; unless it has one, add a lifecycle rule that expires noncurrent versions',
    )
  }
}

type Secrets = readonly (string | undefined)[]

/** Cloudflare R2 has no versions, but gives each upload a version id. */
function showsVersions(headers: Headers, { hostname }: URL): boolean {
  const hasVersion = (headers.get('x-amz-version-id') || 'null') !== 'null'
  return (
    headers.get('x-amz-delete-marker') === 'true' ||
    (hasVersion && !hostname.endsWith('.r2.cloudflarestorage.com'))
  )
}

function errorOf({ status, headers }: Response, body: Uint8Array, secrets: Secrets): S3Error {
  const root = rootOf(body, 'Error')
  const code = redacted(textOf(root, 'Code') ?? `HTTP${status}`, secrets)
  const region = status < 400 ? headers.get('x-amz-bucket-region') : null
  const said = `${textOf(root, 'Message') ?? 'no message'}${region ? ` (the bucket is in ${region})` : ''}`
  const isTransient =
    (status >= 500 && status !== 501) || status === 408 || status === 429 || transientCodes.has(code)
  return new S3Error(code, `S3 responded with ${status} ${code}: ${redacted(said, secrets)}`, isTransient)
}

/** A server may quote the request. Its text also goes to terminals. */
function redacted(text: string, secrets: Secrets): string {
  const clean = secrets.reduce<string>(
    (rest, secret) => (secret ? rest.replaceAll(secret, '***') : rest),
    text,
  )
  return clean.replaceAll(/\p{C}+/gu, ' ').slice(0, 300)
}
