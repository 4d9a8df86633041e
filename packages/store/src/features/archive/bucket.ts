/** Options of every request to a {@link Bucket}. */
export interface BucketRequest {
  /** Cancels the request. A write may still take effect. */
  readonly signal?: AbortSignal
}

/**
 * Storage for named objects, such as an S3 bucket. `bucketConformance` of `@quorate/store/conformance` tests an implementation.
 *
 * A name has up to 200 lowercase letters, digits and hyphens, in parts that slashes separate, and is never a folder of another name.
 * A read must see every write that has resolved. Any method may reject; the message must not contain credentials.
 * A restore sends up to 64 reads at once, and repeats a failed request unless the error has `isTransient: false`.
 */
export interface Bucket {
  /** Stores an object, in place of any with that name. It resolves when the object is durable. No reader sees a part of it. */
  put(name: string, bytes: Uint8Array, request?: BucketRequest): Promise<void>
  /** @returns undefined if there is no such object */
  get(name: string, request?: BucketRequest): Promise<Uint8Array | undefined>
  /** Yields the names in `folder`, which ends in a slash, and in the folders below it. They come in ascending order, and only those above `after`. */
  list(folder: string, request?: BucketRequest & { readonly after?: string }): AsyncIterable<string>
  /** It also resolves if there is no such object. */
  delete(name: string, request?: BucketRequest): Promise<void>
}

/**
 * For each `list` that must pass over a whole folder to yield its last names, the sizes of the large folders. It is not a member of
 * the bucket, because a user's wrapper may expect only the four methods.
 */
export const scannedNames = new WeakMap<Bucket['list'], ReadonlyMap<string, number>>()
