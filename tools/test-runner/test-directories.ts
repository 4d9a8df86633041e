/** Each run has its own place for `t.testdir()`, so that several can use one checkout. */
import { globSync, rmSync } from 'node:fs'
import { basename, join } from 'node:path'

/** What the names of the directories of `file` begin with, in the run of the process `runner`. */
export function testDirectoryOf(root: string, runner: number, file: string): string {
  return join(root, '.tap', String(runner), file.replaceAll(/[^\w.-]+/g, '-'))
}

/** Removes the directories of this run, and those that failed runs have kept for inspection. */
export function removeTestDirectories(root: string): void {
  for (const directory of globSync('.tap/+([0-9])', { cwd: root })) {
    const runner = Number(basename(directory))
    if (runner === process.pid || !isAlive(runner))
      rmSync(join(root, directory), { recursive: true, force: true })
  }
}

function isAlive(pid: number): boolean {
  try {
    return process.kill(pid, 0)
  } catch (error) {
    return (error as NodeJS.ErrnoException).code !== 'ESRCH'
  }
}
