import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { releaseChanges } from './changelog.ts'
import type { Owner } from './owner.ts'
import { publishedPackages } from './pack.ts'
import { setVersion } from './version.ts'

/** Writes `version` to the packages and to the changelog of the repository at `root`: what a release commits. */
export function stampVersion(root: string, version: string, date: string): void {
  edit(join(root, 'CHANGELOG.md'), (changelog) => releaseChanges(changelog, version, date))
  setVersion(root, version)
}

/**
 * Says in each package of `clone` where it comes from, for readers who have the package alone: its manifest names the
 * repository, and the links of its README lead there.
 */
export function stampOrigin(clone: string, version: string, { repository }: Owner): void {
  for (const folder of publishedPackages(clone)) {
    const origin = { type: 'git', url: `git+${repository}.git`, directory: folder }
    edit(join(clone, folder, 'package.json'), (manifest) =>
      JSON.stringify({ ...(JSON.parse(manifest) as object), repository: origin }, undefined, 2),
    )
    const address = `${repository}/blob/v${version}/${folder}/`
    edit(join(clone, folder, 'README.md'), (readme) => absoluteLinks(readme, address))
  }
}

/** The Markdown text with every link to a file made one to that file as seen from `address`. */
export function absoluteLinks(markdown: string, address: string): string {
  return markdown.replaceAll(
    /\]\((?!https?:|mailto:|#)([^)\s]+)\)/g,
    (_, target: string) => `](${new URL(target, address).href})`,
  )
}

function edit(file: string, change: (text: string) => string): void {
  writeFileSync(file, change(readFileSync(file, 'utf8')))
}
