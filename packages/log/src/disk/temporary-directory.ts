import { rmSync } from 'node:fs'
import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'

const open = new Set<string>()

function removeAll(): void {
  for (const path of open) rmSync(path, { recursive: true, force: true })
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
  await rm(path, { recursive: true, force: true })
  if (open.delete(path) && open.size === 0) process.off('exit', removeAll)
}
