import { mkdir, opendir, readdir, readFile, rename, rm, stat } from 'node:fs/promises'
import { dirname, join, resolve } from 'node:path'
import { errorCode, systemClock, systemRandom } from '@quorate/base'
import { randomId } from '@quorate/base/internal'
import { syncDirectory } from '@quorate/base/durable-file'
import { openFile } from '@quorate/base/internal-files'
import { type Bucket, scannedNames } from './bucket.ts'

const validName = /^[a-z0-9-]+(?:\/[a-z0-9-]+)*\/?$/
/** The folder of the files that are being written. No object can have this name, so `list` skips it. */
const partialFolder = '.partial'
/** Milliseconds after which a partial file counts as left by a process that has died. */
const abandonedMs = 3_600_000
const sweepIntervalMs = 60_000
/** A listing holds this many names, about 8 MB, and sorts this many at a time. */
const pageEntries = 65_536
const sortedAtOnce = 4_096

/**
 * A bucket in a directory, such as a mounted network volume. Several processes may share it. Each object is a file that only its
 * owner may read. The directory is created at the first write.
 *
 * @throws TypeError unless `path` is a path
 */
export function directoryBucket(path: string): Bucket {
  if (typeof path !== 'string' || path === '')
    throw new TypeError('directoryBucket: give the path of a directory')
  const root = resolve(path)
  const partials = join(root, partialFolder)
  let sweptAtMs = -Infinity
  /** The sizes of the large folders. */
  const sizes = new Map<string, number>()
  const fileOf = (name: string): string => {
    if (!validName.test(name))
      throw new TypeError(`directoryBucket: ${JSON.stringify(name)} is not a valid name`)
    return join(root, name)
  }
  /** A directory has no order, so each page takes one pass over it. */
  async function* list(
    folder: string,
    after: string,
    signal?: AbortSignal,
  ): AsyncGenerator<string, void, undefined> {
    const rest = after.startsWith(folder) ? after.slice(folder.length) : ''
    if (rest === '' && after > folder) return
    // `after` may lie within a folder, which sorts before it.
    for (let last = rest.split('/')[0]!; ;) {
      const { page, size } = await entriesAfter(fileOf(folder), last, signal)
      if (size >= sortedAtOnce) sizes.set(folder, size)
      else sizes.delete(folder)
      for (const entry of page) {
        const name = folder + entry
        if (entry.endsWith('/')) yield* list(name, after, signal)
        else if (name > after) yield name
      }
      if (page.length < pageEntries) return
      last = page.at(-1)!
    }
  }
  const bucket: Bucket = {
    async put(name, given) {
      const file = fileOf(name)
      const bytes = Buffer.from(given)
      if (systemClock.now() - sweptAtMs >= sweepIntervalMs) {
        await removeAbandoned(partials)
        sweptAtMs = systemClock.now()
      }
      await replace(file, bytes, partials)
    },
    get: async (name) => readFile(fileOf(name)).catch(ifMissing),
    list: (folder, { after = '', signal } = {}) => list(folder, after, signal),
    delete: async (name) => rm(fileOf(name), { force: true }),
  }
  scannedNames.set(Reflect.get(bucket, 'list'), sizes)
  return bucket
}

/** The first `pageEntries` valid entries above `after`, in order, and the number of all entries. The name of a folder ends in a slash. */
async function entriesAfter(
  path: string,
  after: string,
  signal: AbortSignal | undefined,
): Promise<{ readonly page: readonly string[]; readonly size: number }> {
  const directory = await opendir(path, { bufferSize: 1_024 }).catch(ifMissing)
  let page: string[] = []
  const unsorted: string[] = []
  let size = 0
  for await (const entry of directory ?? []) {
    if ((size += 1) % sortedAtOnce === 0) signal?.throwIfAborted()
    const name = entry.isDirectory() ? `${entry.name}/` : entry.name
    if (name <= after || (page.length === pageEntries && name > page.at(-1)!) || !validName.test(name))
      continue
    if (unsorted.push(name) < sortedAtOnce) continue
    page = merged(page, unsorted.splice(0).toSorted())
  }
  return { page: merged(page, unsorted.toSorted()), size }
}

function merged(one: readonly string[], other: readonly string[]): string[] {
  const page: string[] = []
  const length = Math.min(pageEntries, one.length + other.length)
  for (let taken = 0; page.length < length;) {
    const next = other[page.length - taken]
    page.push(next === undefined || (taken < one.length && one[taken]! < next) ? one[taken++]! : next)
  }
  return page
}

async function replace(file: string, bytes: Uint8Array, partials: string): Promise<void> {
  for (const directory of [partials, dirname(file)]) await makeDurable(directory)
  const partial = join(partials, randomId(systemRandom))
  try {
    await using handle = await openFile(partial, 'wx', 0o600)
    await handle.write(bytes)
    await handle.sync()
    await rename(partial, file)
  } catch (error) {
    await rm(partial, { force: true })
    throw error
  }
  await syncDirectory(dirname(file))
}

async function makeDurable(directory: string): Promise<void> {
  const first = await mkdir(directory, { recursive: true, mode: 0o700 })
  if (first === undefined) return
  for (let made = directory; made.length >= first.length; made = dirname(made))
    await syncDirectory(dirname(made))
}

/** Deletes the partial files of dead processes. They would otherwise keep data that has been erased since. */
async function removeAbandoned(partials: string): Promise<void> {
  for (const name of (await readdir(partials).catch(ifMissing)) ?? []) {
    const { mtimeMs = Infinity } = (await stat(join(partials, name)).catch(ifMissing)) ?? {}
    if (systemClock.wallTime() - mtimeMs > abandonedMs) await rm(join(partials, name), { force: true })
  }
}

function ifMissing(error: unknown): undefined {
  if (errorCode(error) !== 'ENOENT') throw error
  return undefined
}
