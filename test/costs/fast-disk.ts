import fs from 'node:fs'

type Functions = Record<string, (...parameters: unknown[]) => unknown>

/** Gives the disk a fixed size, and skips its syncs. Call it before virtual time starts. */
export async function useFastDisk(): Promise<void> {
  const files = fs as unknown as Functions
  const promises = fs.promises as unknown as Functions
  await using handle = await fs.promises.open(import.meta.filename)

  // Nodes report their free space to each other.
  files['statfsSync'] = () => ({ frsize: 4_096, blocks: 2 ** 28, bfree: 2 ** 27, bavail: 2 ** 27 })
  // Idle nodes call these all the time, and the thread pool would cost more than the call.
  for (const name of ['stat', 'statfs', 'readdir', 'utimes'])
    promises[name] = async (...parameters) => files[`${name}Sync`]!(...parameters)
  Object.assign(Object.getPrototypeOf(handle), { sync: skipSync, datasync: skipSync })
}

async function skipSync(): Promise<void> {}
