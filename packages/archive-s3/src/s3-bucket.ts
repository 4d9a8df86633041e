import { errorCode } from '@quorate/base'
import type { Bucket } from '@quorate/store'
import { S3Client, S3Error } from './client.ts'
import { assertOptions, type S3Options } from './options.ts'
import { childrenOf, rootOf, textOf } from './xml.ts'

interface ListPage {
  readonly keys: readonly string[]
  /** Absent on the last page. */
  readonly token: string | undefined
}

const validName = /^[a-z0-9-]+(?:\/[a-z0-9-]+)*$/

/**
 * A bucket on S3, or on a server with its API, for the option `archive` of `openStore` and for `restoreStore`.
 *
 * It sends nothing until it is used. A request that fails for a moment is tried four times. After that, or at any other failure, the call
 * rejects with an Error whose `code` is that of S3 or of the system. No error or log line has the credentials.
 *
 * @throws TypeError for invalid options
 */
export function s3Bucket(options: S3Options): Bucket {
  assertOptions(options)
  const client = new S3Client(options)
  const prefix = options.folder?.replace(/\/?$/, '/') ?? ''
  const pathOf = (name: string): string => {
    if (!validName.test(name.replace(/\/$/, '')))
      throw new TypeError(`s3Bucket: ${JSON.stringify(name)} is not a valid name`)
    return prefix + name
  }
  return {
    put: async (name, bytes, { signal } = {}) =>
      client.send(
        { operation: 'put', path: pathOf(name), body: Buffer.from(bytes), signal },
        () => undefined,
      ),
    get: async (name, { signal } = {}) =>
      client.send({ operation: 'get', path: pathOf(name), signal }, (body) => body).catch(ifNoSuchKey),
    delete: async (name, { signal } = {}) =>
      client.send({ operation: 'delete', path: pathOf(name), signal }, () => undefined).catch(ifNoSuchKey),
    async *list(folder, { after = '', signal } = {}) {
      const query = new URLSearchParams({ 'list-type': '2', prefix: pathOf(folder) })
      // Some servers list nothing for a start outside the prefix.
      if (after.startsWith(folder)) query.set('start-after', prefix + after)
      for (;;) {
        const path = `?${String(query).replaceAll('+', '%20')}`
        const { keys, token } = await client.send({ operation: 'list', path, signal }, pageIn)
        // Folder markers and other programs' keys are not objects of a `Bucket`: `get` and `delete` would refuse them.
        yield* keys
          .map((key) => key.slice(prefix.length))
          .filter((name) => name > after && validName.test(name))
        if (token === undefined) return
        if (token === query.get('continuation-token'))
          throw new S3Error('InvalidResponse', 'the server repeats a page of a listing', false)
        query.set('continuation-token', token)
      }
    },
  }
}

/** S3 can send a malformed listing with the status 200. */
function pageIn(body: Uint8Array): ListPage {
  const root = rootOf(body, 'ListBucketResult')
  const [isTruncated, token] = [textOf(root, 'IsTruncated'), textOf(root, 'NextContinuationToken')]
  if (root === undefined || (isTruncated !== 'false' && !token))
    throw new S3Error('InvalidResponse', 'the response is not the listing of a bucket; check `url`', true)
  const keys = childrenOf(root, 'Contents').map((object) => textOf(object, 'Key') ?? '')
  return { keys, token: isTruncated === 'false' ? undefined : token }
}

/** A missing bucket, or the 404 of another server, is not an empty archive. */
function ifNoSuchKey(error: unknown): undefined {
  if (errorCode(error) !== 'NoSuchKey') throw error
  return undefined
}
