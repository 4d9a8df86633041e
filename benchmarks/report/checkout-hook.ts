/** Resolves a benchmark's imports of our packages, and of zod, in the checkout that the URL of this module names. */
import { existsSync } from 'node:fs'
import { registerHooks } from 'node:module'
import { join } from 'node:path'
import { pathToFileURL } from 'node:url'

const checkout = new URL(import.meta.url).searchParams.get('checkout')!
const benchmarks = new URL('..', import.meta.url).href

registerHooks({
  resolve(specifier, context, next) {
    const name = specifier === 'zod' ? 'store' : /^@quorate\/([^/]+)/.exec(specifier)?.[1]
    if (name === undefined || !context.parentURL?.startsWith(benchmarks)) return next(specifier, context)
    // A package can import itself by its name.
    const manifest = join(checkout, 'packages', name, 'package.json')
    return next(
      specifier,
      existsSync(manifest) ? { ...context, parentURL: pathToFileURL(manifest).href } : context,
    )
  },
})
