import { cpSync } from 'node:fs'
import { until } from '@quorate/testkit'
import type { Test } from 'tap'
import { type Bucket, openStore } from '../../src/index.ts'
import type { Any } from '../../src/schema/definition/any.ts'
import { archived, archiving, MemoryBucket } from './archiving.ts'
import { people } from './people.ts'

export const lineageOf = async (store: Any): Promise<string> => (await store.status()).archive.lineage

export const write = (store: Any, ...users: string[]) =>
  Promise.all(users.map((user) => store.execute.describe({ user, text: '' })))

/**
 * A store with one archived chunk, and a copy of its directory. Each has its own way to the same objects. If `isLate`, the original writes
 * again before the copy opens.
 */
export async function originalAndCopy(
  t: Test,
  copyOptions: object = {},
  { isLate = false, archive: own = {} } = {},
) {
  const tools = archiving(t, own)
  const { open, root, bucket, options } = tools
  const original = await open()
  await original.execute.note({ user: 'ann', text: 'shared' })
  await archived(original)
  await write(original, 'shared')
  const offset = await archived(original)
  cpSync(`${root}/store`, `${root}/copy`, { recursive: true })
  if (isLate) await write(original, 'original').then(() => archived(original))
  const copyBucket = new MemoryBucket()
  copyBucket.objects = bucket.objects
  const archive: { bucket: Bucket } = { bucket: copyBucket, ...copyOptions }
  const copy: Any = await openStore(people, { ...options, archive, path: `${root}/copy` } as Any)
  await archived(copy)
  /** Lets time pass until each store has a base of its own log. */
  const parted = async () => {
    let passedMs = 0
    await until(async () => {
      if (passedMs < 60_000) tools.skip(10_000)
      passedMs += 10_000
      const ids = [await lineageOf(original), await lineageOf(copy)]
      return passedMs > 60_000 && ids[0] !== ids[1] && ids.every(Boolean)
    })
    for (const store of [original, copy]) await archived(store)
  }
  const close = async () => void (await Promise.all([original.close(), copy.close()]))
  const lineage = await lineageOf(original)
  const leaves = async (store: Any) => {
    await until(async () => (tools.skip(1_000), ![lineage, undefined].includes(await lineageOf(store))))
    await archived(store)
  }
  return {
    ...tools,
    original,
    copy,
    copyBucket,
    offset,
    lineage,
    parted,
    leaves,
    [Symbol.asyncDispose]: close,
  }
}
