import { rmSync } from 'node:fs'
import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'

const open = new Set<string>()
/** A process that takes the directory for abandoned creates its lock files there, which fails a removal with ENOTEMPTY. */
const removal = { recursive: true, force: true, maxRetries: 10, retryDelay: 10 }

function removeAll(): void {
  for (const path of open) rmSync(path, removal)
}

/** Makes a directory among the system's temporary files. It holds copies of user data, so it is also removed when the process exits. */
export async function makeTemporaryDirectory(prefix: string): Promise<string> {
  const path = await mkdtemp(join(tmpdir(), prefix))
  if (open.size === 0) process.on('exit', removeAll)
  open.add(path)
  return path
}

/** Removes what {@link makeTemporaryDirectory} has made. */
export async function removeTemporaryDirectory(path: string): Promise<void> {
  await rm(path, removal)
  if (open.delete(path) && open.size === 0) process.off('exit', removeAll)
}
