import assert from 'node:assert/strict'
import type { Bucket } from '../features/archive/bucket.ts'

/** Options of {@link bucketConformance}. */
export interface BucketConformanceOptions {
  /** Registers a test with the runner. It fails if the function rejects. */
  readonly test: (name: string, run: () => Promise<void>) => unknown
  /** Returns an empty bucket, once for each test. */
  readonly create: () => Bucket | Promise<Bucket>
}

const bytesOf = (text: string): Uint8Array => Buffer.from(text)

const scenarios: Readonly<Record<string, (bucket: Bucket) => Promise<void>>> = {
  async 'a read gives the last write, and nothing for a missing object'(bucket) {
    assert.equal(await bucket.get('heads/a/latest'), undefined)
    for (const text of ['a longer first version', 'second', '']) {
      await bucket.put('heads/a/latest', bytesOf(text))
      assert.equal(await textIn(bucket, 'heads/a/latest'), text)
    }
  },
  async 'a large object keeps every byte'(bucket) {
    const bytes = Buffer.alloc(9_000_000, Buffer.from(Array.from({ length: 257 }, (_, index) => index % 256)))
    const name = `segments/${'a'.repeat(191)}`
    await bucket.put(name, bytes.subarray(1))
    assert.equal(Buffer.compare((await bucket.get(name))!, bytes.subarray(1)), 0)
  },
  async 'the caller may reuse its buffer as soon as put returns'(bucket) {
    const bytes = Buffer.from('before')
    const writing = bucket.put('chunks/a/1', bytes)
    bytes.fill('x')
    await writing
    assert.equal(await textIn(bucket, 'chunks/a/1'), 'before')
  },
  async 'of concurrent writes, one stays whole'(bucket) {
    const texts = ['a', 'b', 'c', 'd'].map((letter, index) => letter.repeat(50_000 * (index + 1)))
    await Promise.all(texts.map((text) => bucket.put('heads/a/latest', bytesOf(text))))
    assert.ok(texts.includes((await textIn(bucket, 'heads/a/latest'))!))
  },
  async 'a deleted object is gone, and can be deleted again'(bucket) {
    for (const name of ['bases/a/1', 'bases/a/2']) await bucket.put(name, bytesOf(name))
    for (const name of ['bases/a/1', 'bases/a/1', 'bases/b/1']) await bucket.delete(name)
    assert.equal(await bucket.get('bases/a/1'), undefined)
    assert.deepEqual(await namesIn(bucket, 'bases/'), ['bases/a/2'])
  },
  async 'a listing has its folder and those below it, in ascending order'(bucket) {
    const names = ['bases/0a/1', 'bases/0a/1-2', 'bases/0a/10', 'bases/0b/1']
    assert.deepEqual(await namesIn(bucket, 'bases/'), [])
    for (const name of [...names.toReversed(), 'basesx/0a/1', 'chunks/0a/1'])
      await bucket.put(name, bytesOf(name))
    assert.deepEqual(await namesIn(bucket, 'bases/'), names)
    assert.deepEqual(await namesIn(bucket, 'bases/0a/'), names.slice(0, 3))
    assert.deepEqual(await namesIn(bucket, 'bases/0a/', 'bases/0a/1'), names.slice(1, 3))
    assert.deepEqual(await namesIn(bucket, 'bases/0a/', 'bases/0a/0'), names.slice(0, 3))
  },
  async 'a listing of more than a thousand objects is complete, also while they are deleted'(bucket) {
    const names = Array.from({ length: 1_030 }, (_, index) => `chunks/a/${String(index).padStart(4, '0')}`)
    for (let first = 0; first < names.length; first += 16)
      await Promise.all(names.slice(first, first + 16).map((name) => bucket.put(name, bytesOf(''))))
    assert.deepEqual(await namesIn(bucket, 'chunks/a/', names[9]), names.slice(10))
    const listed: string[] = []
    for await (const name of bucket.list('chunks/a/'))
      if (listed.push(name) % 100 === 0) await bucket.delete(name)
    assert.deepEqual(listed, names)
  },
}

/** Registers the tests that every {@link Bucket} must pass. They write about 1,100 objects and 10 MB. */
export function bucketConformance({ test, create }: BucketConformanceOptions): void {
  for (const [name, run] of Object.entries(scenarios)) test(name, async () => run(await create()))
}

async function textIn(bucket: Bucket, name: string): Promise<string | undefined> {
  const bytes = await bucket.get(name)
  return bytes && Buffer.from(bytes).toString()
}

async function namesIn(bucket: Bucket, folder: string, after?: string): Promise<string[]> {
  const names: string[] = []
  for await (const name of bucket.list(folder, after === undefined ? {} : { after })) names.push(name)
  return names
}
