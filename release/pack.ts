import { globSync, mkdtempSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { run } from './run.ts'

/** What of a package.json matters here. */
export interface Manifest {
  readonly name: string
  readonly version: string
  readonly private?: boolean
  readonly bin?: Readonly<Record<string, string>>
  readonly dependencies?: Readonly<Record<string, string>>
  readonly devDependencies?: Readonly<Record<string, string>>
  readonly exports: Readonly<Record<string, string | Readonly<Record<string, string>>>>
}

/** A package as users install it. */
export interface PackedPackage {
  readonly name: string
  /** Path of the tarball. */
  readonly filename: string
  /** The package.json in the tarball. */
  readonly manifest: Manifest
}

/** A clone of a repository, ready to build, in a folder of its own that is removed when this is disposed of. */
export interface FreshClone extends Disposable {
  /** The clone itself. */
  readonly root: string
  /** Room beside it. */
  readonly directory: string
}

/** Clones the repository at `origin`, checks out `commit`, and installs its dependencies. */
export function freshClone(origin: string, commit = 'HEAD'): FreshClone {
  const directory = mkdtempSync(join(tmpdir(), 'quorate-release-'))
  const dispose = (): void => rmSync(directory, { recursive: true, force: true })
  const root = join(directory, 'clone')
  try {
    run('git', ['clone', '--quiet', origin, root], directory)
    run('git', ['checkout', '--quiet', commit, '--'], root)
    run('pnpm', ['install', '--frozen-lockfile', '--prefer-offline'], root)
  } catch (error) {
    dispose()
    throw error
  }
  return { root, directory, [Symbol.dispose]: dispose }
}

/** Folders of the packages that are published, relative to the repository at `root`. */
export function publishedPackages(root: string): string[] {
  return globSync('packages/*/package.json', { cwd: root })
    .map((file) => join(file, '..'))
    .filter((folder) => manifestIn(join(root, folder)).private !== true)
    .toSorted()
}

/** The package.json in `directory`. */
export function manifestIn(directory: string): Manifest {
  return JSON.parse(readFileSync(join(directory, 'package.json'), 'utf8')) as Manifest
}

/** Builds and packs every published package. @returns them, each after those it depends on */
export function packAll({ root, directory }: FreshClone): PackedPackage[] {
  return packInto(root, join(directory, 'packed'))
}

/** Builds the packages in `folders` of the checkout at `root`, and writes their tarballs to `destination`. */
export function packInto(
  root: string,
  destination: string,
  folders: readonly string[] = publishedPackages(root),
): PackedPackage[] {
  const filters = folders.map((folder) => `--filter=./${folder}`)
  const packed = ['pack', '--json', '--pack-destination', destination]
  return [JSON.parse(run('pnpm', ['--recursive', ...filters, ...packed], root)) as PackedPackage[]].flat()
}
