import { realpath } from 'node:fs/promises'
import { createRequire } from 'node:module'
import { pathToFileURL } from 'node:url'
import { errorCode } from '@quorate/base'
import * as ownStore from '@quorate/store'
import { ServerError } from '../errors.ts'

/** A store's definition, and the copy of the library that it was made with. */
export interface Application {
  readonly definition: {}
  readonly library: Pick<typeof ownStore, 'restoreStore' | 'verifyBackup'>
}

/** Imports a definition. @param reference - `FILE#EXPORT`, or `FILE` for its default export @throws MODULE_INVALID */
export async function loadApplication(reference: string): Promise<Application> {
  const definition = await loadExport(reference, '--definition')
  const require = createRequire(await fileOf(reference))
  // A definition works only with the copy that made its parts, and this program may be installed elsewhere.
  for (const name of ['@quorate/store', 'quorate/store']) {
    try {
      return {
        definition,
        library: (await import(pathToFileURL(require.resolve(name)).href)) as typeof ownStore,
      }
    } catch (error) {
      if (errorCode(error) !== 'MODULE_NOT_FOUND') throw error
    }
  }
  return { definition, library: ownStore }
}

/** Imports an object, or a function that returns one. @throws MODULE_INVALID */
export async function loadExport(reference: string, option: string): Promise<object> {
  const name = /#([^#/\\]+)$/.exec(reference)?.[1] ?? 'default'
  const invalid = (why: string, cause?: unknown): ServerError =>
    new ServerError(
      'MODULE_INVALID',
      `${reference} ${why}`,
      `Pass ${option} FILE#EXPORT, of a module that does not start the service`,
      { cause },
    )
  let [exports, value]: [Record<string, unknown>, unknown] = [{}, undefined]
  try {
    exports = (await import(pathToFileURL(await fileOf(reference)).href)) as typeof exports
    value = typeof exports[name] === 'function' ? await (exports[name] as () => unknown)() : exports[name]
  } catch (cause) {
    throw invalid(`cannot be loaded: ${(cause as Error).message}`, cause)
  }
  if (typeof value === 'object' && value !== null) return value
  throw invalid(`exports no object as ${name}; its exports are ${Object.keys(exports).join(', ') || 'none'}`)
}

/** The real path. Node.js resolves the imports of a module from there, and a link may have another copy of the library beside it. */
function fileOf(reference: string): Promise<string> {
  return realpath(reference.replace(/#[^#/\\]+$/, ''))
}
