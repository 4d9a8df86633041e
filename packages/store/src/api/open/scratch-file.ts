import { rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { systemRandom } from '@quorate/base'
import { randomId } from '@quorate/base/internal'
import { openFile } from '@quorate/base/internal-files'
import type { ScratchFile, ScratchPlace } from '../../client/events/spool.ts'

/** @param directory - by default the system's temporary one */
export function scratchPlace(directory?: string): ScratchPlace {
  return { open: () => openScratchFile(directory) }
}

/** Opens a file and deletes its name, so that neither a crash nor a purge leaves its contents behind. */
async function openScratchFile(directory: string = tmpdir()): Promise<ScratchFile> {
  const path = join(directory, `quorate-scratch-${randomId(systemRandom)}`)
  const file = await openFile(path, 'ax+', 0o600)
  await rm(path).catch((error: unknown) => file.close().then(() => Promise.reject(error)))
  return {
    append: (bytes) => file.write(bytes),
    async read(position, length) {
      const bytes = Buffer.alloc(length)
      await file.read(bytes, 0, length, position)
      return bytes
    },
    close: () => file.close(),
  }
}
