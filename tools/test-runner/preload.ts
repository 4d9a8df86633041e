/**
 * Loaded before each test file. It halves the time of imports, most of which Node.js spends on resolving the same few hundred
 * modules again and again. A test loads the repository's own modules from their files, unchanged.
 */
import { flushCompileCache, registerHooks, type ResolveFnOutput } from 'node:module'
import { setImmediate } from 'node:timers'
import { pathToFileURL } from 'node:url'
import { entryPoints, programsDirectory, usesBundles } from './bundled-programs.ts'
import { bundles } from './bundles.ts'

const packages = new URL('../../packages/', import.meta.url).href
const resolved = new Map<string, ResolveFnOutput>()

/** What decides the meaning of a package's name in `url`: its directory, or its package if it is one of our source files. */
function scopeOf(url: string): string {
  const source = url.startsWith(packages) ? /^[^/]+\/src\//.exec(url.slice(packages.length)) : null
  return source?.[0] ?? url.slice(0, url.lastIndexOf('/'))
}

/** The URL of a bundle by that of its source. It is empty unless this process is a program for which the runner has built them. */
const programs = new Map<string, string>()

function resolveProgram(program: ResolveFnOutput): ResolveFnOutput {
  if (process.env['QUORATE_TEST_BUNDLED'] === undefined || !usesBundles(program.url)) return program
  for (const [name, source] of Object.entries(entryPoints()))
    programs.set(pathToFileURL(source).href, pathToFileURL(`${programsDirectory}/dist/${name}.js`).href)
  return bundled(program)
}

function bundled(source: ResolveFnOutput): ResolveFnOutput {
  const url = programs.get(source.url)
  return url === undefined ? source : { url, format: 'module', shortCircuit: true }
}

let isFlushDue = false

/** Node.js writes its compile cache at exit, and tests kill most of their processes. Each would strip and compile the same files again. */
function flushAfterLoading(): void {
  if (isFlushDue) return
  isFlushDue = true
  setImmediate(() => {
    isFlushDue = false
    flushCompileCache()
  }).unref()
}

registerHooks({
  resolve(specifier, context, nextResolve) {
    flushAfterLoading()
    const { parentURL, conditions } = context
    if (!conditions.includes('import')) return nextResolve(specifier, context)
    if (parentURL === undefined) return resolveProgram(nextResolve(specifier, context))
    if (specifier.startsWith('.')) {
      if (!specifier.endsWith('.ts') || !parentURL.startsWith(packages))
        return nextResolve(specifier, context)
      return { url: new URL(specifier, parentURL).href, format: 'module-typescript', shortCircuit: true }
    }
    const key = `${scopeOf(parentURL)} ${specifier}`
    let result = resolved.get(key)
    if (result === undefined) {
      // A bundled library is resolved too, so that an undeclared dependency fails as it does without the runner.
      const { url, format } = bundled(nextResolve(specifier, context))
      const bundle = bundles.get(specifier)
      result = { url: bundle === undefined ? url : pathToFileURL(bundle).href, format, shortCircuit: true }
      resolved.set(key, result)
    }
    return result
  },
})
