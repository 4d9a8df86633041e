import { globSync, readFileSync } from 'node:fs'
import { dirname, join } from 'node:path'

/** The source file of every public entry point in the checkout at `root`, by import specifier. `./internal*` is not public. */
export function entryPoints(root: string): Map<string, string> {
  const entries = new Map<string, string>()
  for (const file of globSync(join(root, 'packages/*/package.json')).toSorted()) {
    const manifest = JSON.parse(readFileSync(file, 'utf8'))
    if (manifest.private === true) continue
    for (const [path, target] of Object.entries<string>(manifest.exports)) {
      if (target.endsWith('.ts') && !path.startsWith('./internal'))
        entries.set(path.replace('.', manifest.name), join(dirname(file), target))
    }
  }
  return entries
}
