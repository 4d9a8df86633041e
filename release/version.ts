import { globSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import type { Manifest } from './pack.ts'

/** The version that the packages of the repository at `root` share. */
export function versionOf(root: string): string {
  return (JSON.parse(readFileSync(join(root, 'package.json'), 'utf8')) as Manifest).version
}

/** Whether `version` is earlier than `other`. */
export function isBelow(version: string, other: string): boolean {
  return version.localeCompare(other, 'en', { numeric: true }) < 0
}

/** Writes `version` to the manifests, except those of the examples, and to the constant that a store's status reports. */
export function setVersion(root: string, version: string): void {
  const replace = (file: string, pattern: RegExp): void =>
    writeFileSync(join(root, file), readFileSync(join(root, file), 'utf8').replace(pattern, version))
  for (const file of globSync(['package.json', '*/package.json', 'packages/*/package.json'], { cwd: root }))
    replace(file, /(?<=^ {2}"version": ")[^"]*/m)
  replace('packages/store/src/protocol/release.ts', /(?<= = ')[^']*/)
}

/** Sets the minor version that follows `released`, unless the packages already have a later version than `released`. */
export function raiseVersion(root: string, released: string): void {
  if (isBelow(released, versionOf(root))) return
  const [major, minor] = released.split('.')
  setVersion(root, `${major}.${Number(minor) + 1}.0`)
}
