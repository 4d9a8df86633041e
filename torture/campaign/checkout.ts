import { existsSync } from 'node:fs'
import { join, resolve } from 'node:path'
import { freshClone } from '../../release/pack.ts'
import { type Flag, text } from '../runner/flags.ts'

/** The flag `--from`. */
export function fromFlag<Default extends string | undefined>(byDefault: Default): Flag<string | Default> {
  return text('COMMIT', byDefault, 'the release to upgrade from, or a directory with its installed checkout')
}

/** The installed checkout that `--from` names. For a commit, that is a new clone, which disposal removes. */
export function checkoutOf(from: string): Disposable & { readonly root: string } {
  if (existsSync(join(from, 'packages'))) return { root: resolve(from), [Symbol.dispose]: () => undefined }
  return freshClone(join(import.meta.dirname, '..', '..'), from)
}
