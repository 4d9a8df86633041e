import { mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import { installLines } from './install-lines.ts'
import type { InstalledProject } from './installed-project.ts'
import type { PackedPackage } from './pack.ts'
import { run } from './run.ts'

/** A package manager that users install with. */
export type Manager = 'npm' | 'pnpm'

function createProject(directory: string, pnpmSettings: string | undefined): void {
  mkdirSync(directory, { recursive: true })
  writeFileSync(
    join(directory, 'package.json'),
    JSON.stringify({ name: 'app', private: true, type: 'module' }),
  )
  if (pnpmSettings !== undefined) writeFileSync(join(directory, 'pnpm-workspace.yaml'), pnpmSettings)
}

/** The page from which users of each manager copy their install line. */
const pages: Readonly<Record<Manager, string>> = { npm: 'README.md', pnpm: 'docs/install.md' }

/** The machine's package manager, or a version of npm from the registry. */
export type Installer = Manager | `npm@${string}`

function runInstaller(installer: Installer, words: readonly string[], directory: string): void {
  const options = [...words, '--prefer-offline']
  if (installer.includes('@')) run('npx', ['--yes', installer, ...options], directory)
  else run(installer, options, directory)
}

/** Runs the manual's install line, with the checkout at `root` as the git URL. It installs what is committed there. */
export function installFromGit(installer: Installer, root: string, directory: string): InstalledProject {
  const manager = installer === 'pnpm' ? 'pnpm' : 'npm'
  const page = readFileSync(join(root, pages[manager]), 'utf8').replaceAll('<url>', pathToFileURL(root).href)
  const line = new RegExp(`^ *${manager} ((?:install|add) git\\+.*)$`, 'm').exec(page)?.[1]
  const settings = /^```yaml\n(allowBuilds:.*?)^```$/ms.exec(page)?.[1]
  if (line === undefined || (manager === 'pnpm' && settings === undefined))
    throw new Error(`${pages[manager]} has no install line for ${manager}`)
  createProject(directory, manager === 'pnpm' ? settings : undefined)
  runInstaller(installer, line.split(' '), directory)
  return { directory, root, scope: 'quorate' }
}

/** Installs the project again from its lockfile, with the `.npmrc` that the manual gives for `npm ci`. */
export function installFromLockfile(installer: Installer, { directory, root }: InstalledProject): void {
  const setting = /^ {4}(allow-git=.*)$/m.exec(readFileSync(join(root, 'docs/install.md'), 'utf8'))?.[1]
  if (setting === undefined) throw new Error('docs/install.md has no setting for npm ci')
  writeFileSync(join(directory, '.npmrc'), `${setting}\n`)
  runInstaller(installer, ['ci'], directory)
}

/** Runs the lines that `pnpm tarballs NAME` prints. */
export function installFromTarballs(
  manager: Manager,
  {
    name,
    packed,
    root,
  }: { readonly name: string; readonly packed: readonly PackedPackage[]; readonly root: string },
  directory: string,
): InstalledProject {
  const lines = installLines([name], packed)
  createProject(directory, manager === 'pnpm' ? /^overrides:.*?\n\n/ms.exec(lines)?.[0] : undefined)
  const words = new RegExp(`^${manager} (.*)$`, 'm').exec(lines)?.[1]?.match(/"[^"]*"|\S+/g) ?? []
  run(manager, [...words.map((word) => word.replaceAll('"', '')), 'zod', '--prefer-offline'], directory)
  return { directory, root, scope: '@quorate' }
}
