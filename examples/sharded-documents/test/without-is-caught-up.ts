// Loads the server without its option `isCaughtUp`.
import { registerHooks } from 'node:module'

registerHooks({
  load(url, context, next) {
    const loaded = next(url, context)
    if (!url.endsWith('sharded-documents/src/server.ts')) return loaded
    const source = Buffer.from(loaded.source as Uint8Array).toString()
    return { ...loaded, source: source.replace(/^ {2}isCaughtUp:.*$/m, '') }
  },
})
