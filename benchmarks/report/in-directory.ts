import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'

/** A parent for {@link inDirectory} that is certainly a disk. The system's temporary directory may be memory. */
export const besideRepository = join(import.meta.dirname, '..', 'node_modules')

/** Calls `measure` with a new directory in `parent`, and removes it afterwards. */
export async function inDirectory<Result>(
  measure: (path: string) => Promise<Result>,
  parent: string = tmpdir(),
): Promise<Result> {
  const path = await mkdtemp(join(parent, '.quorate-benchmark-'))
  try {
    return await measure(path)
  } finally {
    await rm(path, { recursive: true })
  }
}
