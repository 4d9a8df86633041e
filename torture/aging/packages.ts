/** The packages of the checkout under test, which may be an earlier release. */
import { createRequire } from 'node:module'
import { join } from 'node:path'
import { pathToFileURL } from 'node:url'

interface Packages {
  readonly store: typeof import('@quorate/store')
  readonly monitor: typeof import('@quorate/monitor')
  readonly coordination: typeof import('@quorate/coordination')
  readonly 'server/kafka': typeof import('@quorate/server/kafka')
}

export function importFrom<Name extends keyof Packages>(root: string, name: Name): Promise<Packages[Name]> {
  // A package can import itself by its name.
  const { resolve } = createRequire(join(root, 'packages', name.split('/')[0]!, 'package.json'))
  return import(pathToFileURL(resolve(`@quorate/${name}`)).href)
}
