/** The data of each recorded release is in the archives of its folder. */
import { execFileSync } from 'node:child_process'
import { existsSync, globSync, mkdtempSync, readdirSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'

const folder = join(import.meta.dirname, '..', 'releases')
const archiveOf = (release: string): string => join(folder, release, 'data.tar.gz')
const extracted = new Map<string, string>()

process.on('exit', () => {
  for (const directory of extracted.values()) rmSync(directory, { recursive: true, force: true })
})

/** The commits of the releases that have recorded the fixture `name`. */
export function releasesWith(name: string): string[] {
  return readdirSync(folder).filter((release) => existsSync(recordedPath(release, name)))
}

/** The path of `name` in the data of `release`. The tests of a process share one extraction, so copy a fixture before you open it. */
export function recordedPath(release: string, name: string): string {
  if (!extracted.has(release)) {
    const cwd = mkdtempSync(join(tmpdir(), `quorate-${release}-`))
    extracted.set(release, cwd)
    for (const archive of globSync('*.tar.gz', { cwd: join(folder, release) }))
      execFileSync('tar', ['--no-same-owner', '-xmzf', join(folder, release, archive)], { cwd })
  }
  return join(extracted.get(release)!, name)
}

/** Stores the contents of `directory` as the data of `release`. */
export function packRecording(release: string, directory: string): void {
  execFileSync('tar', ['--numeric-owner', '-czf', archiveOf(release), ...readdirSync(directory)], {
    cwd: directory,
  })
}
