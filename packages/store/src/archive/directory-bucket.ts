import { mkdir, open, readdir, readFile, rename, rm, stat } from 'node:fs/promises'
import { dirname, join, resolve } from 'node:path'
import { errorCode, randomId, systemClock, systemRandom } from '@quorate/base'
import { syncDirectory } from '@quorate/base/durable-file'
import type { Bucket } from './bucket.ts'

const validName = /^[a-z0-9-]+(?:\/[a-z0-9-]+)*\/?$/
/** The folder of the files that are being written. No object can have this name, so `list` skips it. */
const partialFolder = '.partial'
/** Milliseconds after which a partial file counts as left by a process that has died. */
const abandonedMs = 3_600_000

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
  const fileOf = (name: string): string => {
    if (!validName.test(name))
      throw new TypeError(`directoryBucket: ${JSON.stringify(name)} is not a valid name`)
    return join(root, name)
  }
  async function* list(folder: string, after: string): AsyncGenerator<string, void, undefined> {
    const entries = (await readdir(fileOf(folder), { withFileTypes: true }).catch(ifMissing)) ?? []
    const names = entries.map((entry) => `${folder}${entry.name}${entry.isDirectory() ? '/' : ''}`)
    for (const name of names.filter((each) => validName.test(each)).toSorted()) {
      if (name.endsWith('/')) yield* list(name, after)
      else if (name > after) yield name
    }
  }
  return {
    put: async (name, bytes) => replace(fileOf(name), bytes, join(root, partialFolder)),
    get: async (name) => readFile(fileOf(name)).catch(ifMissing),
    list: (folder, { after = '' } = {}) => list(folder, after),
    delete: async (name) => rm(fileOf(name), { force: true }),
  }
}

async function replace(file: string, given: Uint8Array, partials: string): Promise<void> {
  const bytes = Buffer.from(given)
  for (const directory of [partials, dirname(file)]) await makeDurable(directory)
  await removeAbandoned(partials)
  const partial = join(partials, randomId(systemRandom))
  try {
    await using handle = await open(partial, 'wx', 0o600)
    await handle.writeFile(bytes)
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
  for (const name of await readdir(partials)) {
    const { mtimeMs = Infinity } = (await stat(join(partials, name)).catch(ifMissing)) ?? {}
    if (systemClock.wallTime() - mtimeMs > abandonedMs) await rm(join(partials, name), { force: true })
  }
}

function ifMissing(error: unknown): undefined {
  if (errorCode(error) !== 'ENOENT') throw error
  return undefined
}
