/** Loaded before each test of `pnpm test:newest-zod`. It resolves `zod` in the project `QUORATE_TEST_ZOD`, and refuses any other copy. */
import { writeFileSync } from 'node:fs'
import { registerHooks } from 'node:module'
import { pathToFileURL } from 'node:url'

const project = pathToFileURL(`${process.env['QUORATE_TEST_ZOD']}/`).href
/** A module of an installed zod, or the runner's bundle of it. */
const ofZod = /\/node_modules\/(?:zod\/|.*\/zod\.mjs$)/
let hasLoaded = false

registerHooks({
  resolve(specifier, context, nextResolve) {
    const isZod = specifier === 'zod' || specifier.startsWith('zod/')
    return nextResolve(specifier, isZod ? { ...context, parentURL: `${project}package.json` } : context)
  },
  // A hook that is registered later can overrule the one above, and the tests would then pass on the lockfile's zod.
  load(url, context, nextLoad) {
    if (ofZod.test(url)) {
      if (!url.startsWith(project)) throw new Error(`a test has loaded another zod: ${url}`)
      if (!hasLoaded) writeFileSync(new URL('loaded', project), '')
      hasLoaded = true
    }
    return nextLoad(url, context)
  },
})
